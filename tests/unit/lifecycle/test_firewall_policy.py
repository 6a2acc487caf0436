# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The entries of ``dsm_isolation_allow``. ``tests/integration/firewall`` tries the rules."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle import firewall_policy


@pytest.mark.parametrize(
    ("entry", "host", "port"),
    [
        ("hsm.example.com", "hsm.example.com", 0),
        (" hsm.example.com:1792\n", "hsm.example.com", 1792),
        ("192.0.2.64/28", "192.0.2.64/28", 0),
        ("192.0.2.64/28:443", "192.0.2.64/28", 443),
        ("2001:db8::7", "2001:db8::7", 0),
        ("[2001:db8::7]:443", "2001:db8::7", 443),
        ("https://pccs.example.com/sgx/certification/v4/", "pccs.example.com", 443),
        ("http://user:secret@proxy.example.com:3128", "proxy.example.com", 3128),
    ],
)
def test_entries_are_read_as_people_write_them(entry: str, host: str, port: int) -> None:
    assert firewall_policy.destination(entry) == (host, port)
    assert firewall_policy.problems([entry]) == []


@pytest.mark.parametrize(
    "entry",
    [
        443,
        "443",
        "192.0.2.300",
        "*.example.com",
        "hsm:0",
        "hsm:70000",
        "a; drop",
        "::/0",
        {"hsm": 443},
        "x://u:secret@h",
    ],
)
def test_other_entries_are_refused_without_quoting_them(entry: object) -> None:
    (reason,) = firewall_policy.problems(["hsm", entry])
    assert reason.message.startswith("entry 2 of dsm_isolation_allow") and "secret" not in reason.message
