# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds the name in Kubernetes, the machine and the DSM release of each node, whatever a result calls it. Pure.

The inventory, Kubernetes, the database and the event log name nodes differently, and a silent node cannot be asked.
"""

from __future__ import annotations

import typing as t
from collections import Counter

from ..._base.names import normalise_name, normalise_names
from ..._cluster.event_log import EventLog
from ..._cluster.log_records import MemberRecord
from ..site import InventoryHost, SealTarget
from .host_reports import NodeReport, ReportedIdentity, Result, read_cluster_view, read_listed_members


class NodeIdentities:
    """All nodes that were mentioned in this run.

    :param reports: results of ``cluster_info``, by the names of the hosts in the inventory
    """

    def __init__(self, hosts: t.Iterable[InventoryHost], reports: t.Mapping[str, NodeReport], log: EventLog) -> None:
        self._log = log
        self._by_alias: dict[str, str] = {}
        self._by_host: dict[str, str] = {}
        self._by_serial: dict[str, str] = {}
        self._seal_targets: dict[str, SealTarget] = {}
        #: hosts that the inventory calls like a member, and that are another node -> that member
        self.confused: dict[str, str] = {}

        # The first source that names an address wins.
        for report in reports.values():
            for member in read_listed_members(report):
                self._learn(str(member["name"]), *(member.get("addresses") or ()))
        self._learn_recorded([*log.members(), *log.members(log.newest)], _find_shared_addresses(reports.values()))
        self._members = frozenset(self._by_alias.values())
        for host in hosts:
            self._learn_host(host, reports.get(host.name) or NodeReport())

    def _learn_recorded(self, nodes: t.Iterable[MemberRecord], shared: frozenset[str]) -> None:
        """Learn nodes from the event log. Old entries have all addresses of a host, also those of its bridges."""
        listed = set(self._by_alias.values())
        for node in nodes:
            name = str(node["name"])
            addresses = [
                address for address in node.get("addresses") or () if normalise_name(str(address)) not in shared
            ]
            is_superseded = name in listed and len(addresses) > 1
            self._learn(name, *([] if is_superseded else addresses))

    def _learn_host(self, host: InventoryHost, report: NodeReport) -> None:
        """Learn which node a host of the inventory leads to. Two hosts with the same serial number are one node."""
        own = report.get("host") or ReportedIdentity()
        serial = str(own.get("serial") or "")
        name = self._by_serial.get(serial) or self._node_of(host, own)
        listed_as = self.name(host.node, host.name)
        if listed_as in self._members and listed_as != name:
            self.confused[host.name] = listed_as
        self._by_host[host.name] = name
        self._learn(name, host.node, host.name, host.address)
        if own:
            self._seal_targets[name] = SealTarget(serial, read_reported_release(report))
        if serial:
            self._by_serial[serial] = name

    def _node_of(self, host: InventoryHost, own: ReportedIdentity) -> str:
        """Return the node of a host. Its own word counts more than the inventory, whose address may be wrong."""
        own_name = str(own.get("name") or "")
        if own_name and self.name(own_name) in self._members:
            return self.name(own_name)
        # The addresses of bridges are the same on many hosts, so they can find a node, but are not learnt for it.
        return self.name(host.node, host.name, host.address, own_name, *(own.get("addresses") or ()))

    def _learn(self, name: str, *aliases: str) -> None:
        for alias in filter(None, (name, *aliases)):
            self._by_alias.setdefault(normalise_name(str(alias)), name)

    def knows(self, text: str) -> bool:
        """Return whether a name or an address belongs to a node."""
        return normalise_name(text) in self._by_alias

    def name(self, *texts: str) -> str:
        """Return the name in Kubernetes of the node with one of these names or addresses.

        For an unknown node, return the first text as Kubernetes would spell it.
        """
        given = [normalise_name(text) for text in texts if text]
        return next((self._by_alias[text] for text in given if text in self._by_alias), given[0])

    def name_node_of_host(self, host: str) -> str:
        """Return the name in Kubernetes of the node that a host of the inventory leads to."""
        return self._by_host.get(host) or self.name(host)

    def names(self, nodes: t.Iterable[Result]) -> frozenset[str]:
        """Return the names of nodes that a result lists with their ``name`` and ``addresses``."""
        return frozenset(self.name(str(node["name"]), *map(str, node.get("addresses") or ())) for node in nodes)

    def seal_target(self, node: str, machine: str = "", release: str = "") -> SealTarget:
        """Return the machine and release of a node: as given, else as it reports them, else from the event log.

        Without any serial number, the name stands for the machine.
        """
        name = self.name(node)
        reported = self._seal_targets.get(name, SealTarget(""))
        recorded = self._log.find_last_join(node) or self._log.find_last_removal(node)
        return SealTarget(
            machine or reported.machine or str(recorded.get("platform_id") or name),
            release or reported.release or str(recorded.get("version") or ""),
        )

    def seal_target_as_member(self, node: str, release: str) -> SealTarget:
        """Return what a node was as a member. If it has left, its machine may have been exchanged since."""
        left = self._log.find_last_removal(node)
        has_left = bool(left.get("out")) or (bool(left) and self.name(node) not in self._members)
        machine = str(left.get("platform_id") or f"former {node}") if has_left else ""
        return self.seal_target(node, machine, release)


def _find_shared_addresses(reports: t.Iterable[NodeReport]) -> frozenset[str]:
    """Return the addresses that hosts with different names have."""
    hosts = {str(report["host"].get("name")): report["host"] for report in reports if report.get("host")}
    held: Counter[str] = Counter()
    for host in hosts.values():
        held.update(normalise_names(host.get("addresses") or ()))
    return frozenset(address for address, count in held.items() if count > 1)


def read_reported_release(report: NodeReport) -> str:
    """Return the release that a host reports. An API that responds on a host that is no member may be of another."""
    by_api = read_cluster_view(report).get("version") if report.get("membership") == "member" else ""
    return str(report.get("release") or by_api or "")
