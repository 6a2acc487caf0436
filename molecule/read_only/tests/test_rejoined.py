# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every node is a member as before, and no command of the vendor was needed for it."""

from __future__ import annotations

MEMBERS = ("dc1-n1", "dc1-n2", "dc2-n1")


def test_every_node_is_healthy(host, of):
    of(*MEMBERS)
    asked = "curl -ks -o /dev/null -w '%{http_code}' https://localhost/sys/v1/health?consistency=all"
    assert host.run(asked).stdout == "204"


def test_no_node_was_removed_or_joined_again(commands, host, of):
    name = of(*MEMBERS)
    assert commands(name) == (["create"] if name == "dc1-n1" else ["join"])
