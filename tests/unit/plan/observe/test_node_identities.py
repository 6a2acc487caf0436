# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Only addresses that Kubernetes lists identify a node."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.event_log import EventLog
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.observe.node_identities import NodeIdentities
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.site import InventoryHost

BRIDGE = "172.17.0.1"
ADDRESSES = {"spare1": "203.0.113.21", "spare2": "203.0.113.22", "dr1": "203.0.113.11"}


class OldLog(EventLog):
    """An event log that has all addresses of the host that joined, as earlier releases wrote it."""

    def members(self, fingerprint: str | None = None) -> list[dict[str, Any]]:
        return [{"name": "spare1", "addresses": [ADDRESSES["spare1"], BRIDGE]}]


def info(name: str) -> dict[str, Any]:
    nodes = [{"name": one, "addresses": [ADDRESSES[one]]} for one in ("dr1", "spare1")]
    cluster = None if name == "spare2" else {"nodes": nodes}
    addresses = [ADDRESSES[name]] if name == "dr1" else [ADDRESSES[name], BRIDGE]
    return {"host": {"name": name, "serial": name, "addresses": addresses}, "cluster": cluster}


@pytest.mark.parametrize("responding", [("spare1", "spare2", "dr1"), ("spare2", "dr1")])
def test_the_address_of_a_bridge_makes_no_host_the_node_that_has_joined(responding: tuple[str, ...]) -> None:
    known = NodeIdentities(
        [InventoryHost(name) for name in ADDRESSES], {name: info(name) for name in responding}, OldLog(None)
    )
    assert known.name("spare2") == "spare2"
    assert known.name(ADDRESSES["spare1"]) == "spare1"
