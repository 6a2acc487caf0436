# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Only the standby hosts that ``dsm_rehearsal_host`` lists take part in a rehearsal."""

from __future__ import annotations

import typing as t

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory import rehearsal_hosts

HOSTVARS = {"s1": {}, "s2": {"dsm_node_name": "kube-2"}}


@pytest.mark.parametrize(
    ("given", "expands", "hosts", "codes"),
    [
        ("dr1, s2,s1", True, ["s2", "s1"], []),
        (["dr1", "S1"], True, ["s1"], []),
        ("dr1 kube-2", True, ["s2"], []),
        ("dr1,s1", False, [], []),
        ("dr1", True, [], ["CONFIRM_MISSING"]),
        ("dr1,member", True, [], ["NOT_A_DR_HOST"]),
    ],
)
def test_the_choice_of_spares(given: t.Any, expands: bool, hosts: list[str], codes: list[str]) -> None:
    listed = rehearsal_hosts.parse_rehearsal_hosts(given)
    chosen = rehearsal_hosts.choose_rehearsal_spares(HOSTVARS, listed, ["s1", "s2"], expands)
    assert (chosen["hosts"], [check["code"] for check in chosen["checks"]]) == (hosts, codes)


def test_the_way_that_wipes_no_spare_comes_first() -> None:
    (check,) = rehearsal_hosts.choose_rehearsal_spares(HOSTVARS, ["dr1"], ["s1", "s2"], True)["checks"]
    offered = [way["command"]["variables"] for way in check["ways"]]
    assert offered == [{"dsm_rehearsal_expand": "false"}, {"dsm_rehearsal_host": "dr1,s1,s2"}]
