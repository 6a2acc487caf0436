# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds the name in Kubernetes, the machine and the DSM release of each node, whatever a result calls it. Pure.

The inventory, Kubernetes, the database and the event log name nodes differently, and a silent node cannot be asked.
"""

from __future__ import annotations

import typing as t
from collections import Counter

from .._base.names import spelling, spellings
from .._base.reasons import Reason
from .._cluster.event_log import EventLog
from .site import CONFIG_PATH, Seat

Result = t.Mapping[str, t.Any]


class Host(t.NamedTuple):
    """What the inventory says about a host."""

    name: str
    node: str = ""  # its name in Kubernetes, if that is another one
    address: str = ""
    datacenter: str = ""
    mistaken: tuple[Reason, ...] = ()  # why the host that responds may be another one
    misdirected: tuple[tuple[str, Reason], ...] = ()  # see :class:`site.Node`
    config_path: str = CONFIG_PATH
    service_address: str = ""


class Identities:
    """All nodes that were mentioned in this run.

    :param infos: results of ``cluster_info``, by the names of the hosts in the inventory
    """

    def __init__(self, hosts: t.Iterable[Host], infos: t.Mapping[str, Result], log: EventLog) -> None:
        self._log = log
        self._names: dict[str, str] = {}
        self._seats: dict[str, Seat] = {}
        self._hosts: dict[str, str] = {}
        #: hosts that the inventory calls like a member, and that are another node -> that member
        self.confused: dict[str, str] = {}
        listed = [node for info in infos.values() for node in (info.get("cluster") or {}).get("nodes") or ()]
        for node in listed:
            self._learn(str(node["name"]), *(node.get("addresses") or ()))
        self._learn_recorded([*log.members(), *log.members(log.newest)], _shared(infos.values()))
        self._members = members = frozenset(self._names.values())
        machines: dict[str, str] = {}
        for host in hosts:
            own = (infos.get(host.name) or {}).get("host") or {}
            serial, aliases = str(own.get("serial") or ""), (host.node, host.name, host.address)
            own_name, listed_as = str(own.get("name") or ""), self.name(host.node, host.name)
            # What a host says of itself counts more than the inventory, whose address may lead to another machine.
            is_known_member = self.name(own_name or host.name) in members and bool(own_name)
            # The addresses of bridges are the same on many hosts, so they can find a node, but do not belong to it.
            found = self.name(*([own_name] if is_known_member else aliases), own_name, *(own.get("addresses") or ()))
            name = self._hosts[host.name] = machines.get(serial) or found
            if listed_as in members and listed_as != name:
                self.confused[host.name] = listed_as
            self._learn(name, *aliases)
            if own:
                self._seats[name] = Seat(serial, reported_release(infos[host.name]))
            if serial:
                machines[serial] = name

    def _learn_recorded(self, nodes: t.Iterable[Result], shared: frozenset[str]) -> None:
        """Learn nodes from the event log. Old entries have all addresses of a host, also those of its bridges."""
        listed = set(self._names.values())
        for node in nodes:
            name = str(node["name"])
            addresses = [one for one in node.get("addresses") or () if spelling(str(one)) not in shared]
            is_superseded = name in listed and len(addresses) > 1
            self._learn(name, *(() if is_superseded else addresses))

    def _learn(self, name: str, *aliases: str) -> None:
        for alias in filter(None, (name, *aliases)):
            self._names.setdefault(spelling(str(alias)), name)

    def knows(self, text: str) -> bool:
        """Whether a name or an address belongs to a node."""
        return spelling(text) in self._names

    def name(self, *texts: str) -> str:
        """Return the name in Kubernetes of the node with one of these names or addresses, else the first of them."""
        given = [text for text in texts if text]
        return next((self._names[spelling(text)] for text in given if self.knows(text)), given[0])

    def of_host(self, host: str) -> str:
        """Return the name in Kubernetes of the node that a host of the inventory leads to."""
        return self._hosts.get(host) or self.name(host)

    def names(self, nodes: t.Iterable[Result]) -> frozenset[str]:
        """Return the names of nodes that a result lists with their ``name`` and ``addresses``."""
        return frozenset(self.name(str(one["name"]), *map(str, one.get("addresses") or ())) for one in nodes)

    def seat(self, node: str, machine: str = "", release: str = "") -> Seat:
        """Return the seat of a node. What a record does not say is taken from the node itself, else from the event log.

        Without any serial number, the name stands for the machine.
        """
        name, joined = self.name(node), self._log.joined(node) or self._log.left(node)
        own = self._seats.get(name, Seat(""))
        return Seat(
            machine or own.machine or str(joined.get("platform_id") or name),
            release or own.release or str(joined.get("version") or ""),
        )

    def member_seat(self, node: str, release: str) -> Seat:
        """Return the seat that a node had as a member. If it has left, its machine may have been exchanged since."""
        left = self._log.left(node)
        has_left = bool(left.get("out")) or (bool(left) and self.name(node) not in self._members)
        return self.seat(node, str(left.get("platform_id") or f"former {node}") if has_left else "", release)


def _shared(infos: t.Iterable[Result]) -> frozenset[str]:
    """Return the addresses that hosts with different names have."""
    hosts = {str(info["host"].get("name")): info["host"] for info in infos if info.get("host")}
    held = Counter(address for host in hosts.values() for address in spellings(host.get("addresses") or ()))
    return frozenset(address for address, count in held.items() if count > 1)


def reported_release(info: Result) -> str:
    """Return the release that a host reports. An API that responds on a host that is no member may be of another."""
    by_api = (info.get("cluster") or {}).get("version") if info.get("membership") == "member" else ""
    return str(info.get("release") or by_api or "")
