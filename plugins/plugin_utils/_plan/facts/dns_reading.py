# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Compares the addresses of the service name with the addresses that clients should use. No side effects.

The status, a failover and a move all use this comparison, so they cannot disagree about DNS.
"""

from __future__ import annotations

import enum
import typing as t

from ..site import NONE, ServiceAddress, Site


class DnsState(enum.Enum):
    """Whether the service name points to the right nodes."""

    CORRECT = enum.auto()  # it points only to wanted addresses
    WRONG = enum.auto()  # it points to at least one node that clients must not use
    UNKNOWN = enum.auto()  # it does not resolve, or it points to a load balancer or another unknown address


class DnsReading(t.NamedTuple):
    """Where the service name points, and where it should point."""

    name: str
    current: tuple[ServiceAddress, ...]
    wanted: tuple[ServiceAddress, ...]
    #: The nodes that served clients before the redirection
    leaving: tuple[ServiceAddress, ...] = ()

    @property
    def misdirected(self) -> tuple[ServiceAddress, ...]:
        """The current addresses of nodes that clients must not use."""
        return tuple(entry for entry in self.current if entry.host and not _is_listed(entry, self.wanted))

    @property
    def unidentified(self) -> tuple[ServiceAddress, ...]:
        """The current addresses that are not expected and do not belong to any known node."""
        return tuple(entry for entry in self.current if not entry.host and not _is_listed(entry, self.wanted))

    @property
    def state(self) -> DnsState:
        if self.misdirected:
            return DnsState.WRONG
        if self.unidentified or not self.current:
            return DnsState.UNKNOWN
        return DnsState.CORRECT

    @property
    def to_add(self) -> tuple[ServiceAddress, ...]:
        """The expected addresses that are missing from the service name."""
        if self.state is DnsState.CORRECT:
            return ()
        return tuple(entry for entry in self.wanted if not _is_listed(entry, self.current))

    @property
    def to_remove(self) -> tuple[ServiceAddress, ...]:
        """The addresses that must be removed from DNS or the load balancer.

        A resolver may return only some records, and a load balancer hides its nodes. All leaving nodes are therefore
        listed unless the service name has visibly moved away from them.
        """
        leaving = [entry for entry in self.leaving if not _is_listed(entry, self.wanted)]
        may_be_hidden = bool(self.unidentified) or not self.current
        is_still_listed = any(_is_listed(entry, self.current) for entry in leaving)
        if not may_be_hidden and not is_still_listed:
            return self.misdirected
        others = [entry for entry in leaving if not _is_listed(entry, self.misdirected)]
        return tuple(sorted([*self.misdirected, *others], key=lambda entry: entry.host))


def _is_listed(entry: ServiceAddress, entries: t.Iterable[ServiceAddress]) -> bool:
    """Return whether the entries include this address, or another address of the same host."""
    for other in entries:
        has_same_address = bool(entry.address) and entry.address == other.address
        has_same_host = bool(entry.host) and entry.host == other.host
        if has_same_address or has_same_host:
            return True
    return False


def read_dns(site: Site, wanted_nodes: frozenset[str] | None = None) -> DnsReading:
    """Return where the service name points, and where it should point.

    :param wanted_nodes: the nodes that clients should use. By default, they are derived from the site.
    """
    if wanted_nodes is None:
        wanted_nodes = find_service_nodes(site)
    leaving_nodes = _find_previous_service_nodes(site) - wanted_nodes
    return DnsReading(
        name=site.service_name,
        current=site.service_addresses,
        wanted=_list_node_addresses(wanted_nodes, site),
        leaving=_list_node_addresses(leaving_nodes, site),
    )


def find_service_nodes(site: Site) -> frozenset[str]:
    """Return the nodes that clients should use: production, or the new site once all its nodes have joined."""
    members = site.production().members
    if not site.move:
        return members
    arriving = frozenset(site.nodes[host].name if host in site.nodes else host for host in site.move.hosts)
    return arriving if arriving <= members else members


def _find_previous_service_nodes(site: Site) -> frozenset[str]:
    """Return the nodes that may have served clients until now.

    During a move, these are production's members. Otherwise, they are the previous production cluster's members.
    """
    if site.move:
        return site.production().members
    replaced = site.accepted()[1:]
    return replaced[0].members if replaced else NONE


def _list_node_addresses(nodes: frozenset[str], site: Site) -> tuple[ServiceAddress, ...]:
    """Return the inventory name and the address of each node. The address of an unreachable node may be unknown."""
    addresses = []
    for name in sorted(nodes):
        host = site.find_host_name(name)
        node = site.nodes.get(host)
        addresses.append(ServiceAddress(node.inventory.address if node else "", host))
    return tuple(addresses)
