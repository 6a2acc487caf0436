# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Resolves any name for a node to its Kubernetes name, machine and DSM version. No side effects.

The inventory, Kubernetes, the database and the event log name nodes differently, and an unreachable node cannot be
queried.
"""

from __future__ import annotations

import typing as t
from collections import Counter

from ....module_utils._base.names import normalise_name, normalise_names
from ....module_utils._cluster.event_log import EventLog
from ....module_utils._cluster.recorded_nodes import RecordedNodes
from ..site import InventoryHost, SealTarget
from .host_reports import NodeReport, ReportedIdentity, Result, read_cluster_view, read_listed_members


class NodeIdentities(RecordedNodes):
    """An index of every node mentioned in this run.

    :param reports: ``cluster_info`` results, keyed by inventory host name
    """

    def __init__(self, hosts: t.Iterable[InventoryHost], reports: t.Mapping[str, NodeReport], log: EventLog) -> None:
        super().__init__(log)
        self._by_host: dict[str, str] = {}
        self._by_serial: dict[str, str] = {}
        #: Inventory hosts that have a member's name but are a different node, mapped to that member
        self.confused: dict[str, str] = {}

        # The first source that mentions an address takes precedence.
        for report in reports.values():
            for member in read_listed_members(report):
                self._learn(str(member["name"]), *(member.get("addresses") or ()))
        self._learn_recorded(_find_shared_addresses(reports.values()))
        self._members = frozenset(self._by_alias.values())
        for host in hosts:
            self._learn_host(host, reports.get(host.name) or NodeReport())
        self._current_aliases = frozenset(self._by_alias)
        holders = self._find_address_holders(reports)
        self._learn_former_addresses(holders, self._members.union(*holders.values()))

    def _learn_host(self, host: InventoryHost, report: NodeReport) -> None:
        """Register the node behind an inventory host. Two hosts with the same serial number are the same node."""
        own = report.get("host") or ReportedIdentity()
        serial = str(own.get("serial") or "")
        name = self._by_serial.get(serial) or self._node_of(host, own)
        listed_as = self.name(host.node, host.name)
        if listed_as in self._members and listed_as != name:
            self.confused[host.name] = listed_as
        self._by_host[host.name] = name
        self._learn(name, host.node, host.name, host.address)
        machine = serial
        if report.get("membership") == "member" and report.get("fingerprint") == self._log.production:
            self._confirmed_members.add(name)
            machine = serial or self._find_open_membership(name).get("platform_id", "")
        if own:
            self._seal_targets[name] = SealTarget(machine, read_reported_release(report))
        if serial:
            self._by_serial[serial] = name

    def _find_address_holders(self, reports: t.Mapping[str, NodeReport]) -> dict[str, set[str]]:
        holders: dict[str, set[str]] = {}
        for host, report in reports.items():
            for address in normalise_names((report.get("host") or {}).get("addresses") or ()):
                holders.setdefault(address, set()).add(self.name_node_of_host(host))
        return holders

    def _node_of(self, host: InventoryHost, own: ReportedIdentity) -> str:
        """Return a host's node. The name that the host reports overrides the inventory, whose address may be wrong."""
        own_name = str(own.get("name") or "")
        if own_name and self.name(own_name) in self._members:
            return self.name(own_name)
        # Many hosts share the same bridge addresses, so these are used for the lookup but not stored as aliases.
        return self.name(host.node, host.name, host.address, own_name, *(own.get("addresses") or ()))

    def knows(self, text: str) -> bool:
        """Return whether a name or an address belongs to a node."""
        return normalise_name(text) in self._by_alias

    def is_in_use(self, text: str) -> bool:
        """Return whether a name or an address belongs to a node in the inventory or in a current cluster."""
        return normalise_name(text) in self._current_aliases

    def name_node_of_host(self, host: str) -> str:
        """Return the Kubernetes name of the node behind an inventory host."""
        return self._by_host.get(host) or self.name(host)

    def names(self, nodes: t.Iterable[Result]) -> frozenset[str]:
        """Return the names of nodes that a result lists with their ``name`` and ``addresses``."""
        return frozenset(self.name(str(node["name"]), *map(str, node.get("addresses") or ())) for node in nodes)


def _find_shared_addresses(reports: t.Iterable[NodeReport]) -> frozenset[str]:
    """Return the addresses that are held by more than one host."""
    hosts = {str(report["host"].get("name")): report["host"] for report in reports if report.get("host")}
    held: Counter[str] = Counter()
    for host in hosts.values():
        held.update(normalise_names(host.get("addresses") or ()))
    return frozenset(address for address, count in held.items() if count > 1)


def read_reported_release(report: NodeReport) -> str:
    """Return the DSM version that a host reports.

    The API is ignored on non-members, because another node may be answering.
    """
    by_api = read_cluster_view(report).get("version") if report.get("membership") == "member" else ""
    return str(report.get("release") or by_api or "")
