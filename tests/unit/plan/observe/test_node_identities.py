# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Only addresses that Kubernetes lists identify a node."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.event_log import EventLog
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.observe.node_identities import NodeIdentities
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import InventoryHost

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


FORMER = "192.0.2.1"


def know_former_node(name: str, hosts: list[InventoryHost], reports: dict[str, Any]) -> NodeIdentities:
    """Return the identities after a failover from a cluster that had one node."""
    former = {"fingerprint": "old", "accepted": True, "members": [{"name": name, "addresses": [FORMER]}]}
    log = EventLog({"accepted_fingerprint": "new", "generations": [former]})
    return NodeIdentities(hosts, {"dr1": info("dr1"), **reports}, log)


def test_a_former_production_node_is_known_but_does_not_reserve_its_address() -> None:
    known = know_former_node("a1", [InventoryHost("dr1")], {})
    assert known.name(FORMER) == "a1" and known.knows(FORMER) and not known.is_in_use(FORMER)


def test_a_reused_address_belongs_to_the_host_that_has_it_now() -> None:
    known = know_former_node("a1", [InventoryHost("dr1"), InventoryHost("b1", address=FORMER)], {})
    assert known.name(FORMER) == "b1"


def test_an_address_that_is_reused_as_a_virtual_address_belongs_to_no_node() -> None:
    holder = info("dr1")
    holder["host"]["addresses"].append(FORMER)
    assert not know_former_node("a1", [InventoryHost("dr1")], {"dr1": holder}).knows(FORMER)


def test_a_member_does_not_inherit_the_address_of_a_former_node_with_its_name() -> None:
    known = know_former_node("spare1", [InventoryHost("dr1")], {})
    assert known.name(FORMER) == "former spare1"
