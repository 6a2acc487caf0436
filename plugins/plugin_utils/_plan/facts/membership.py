# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Classifies hosts by their observed relationship to the production cluster. No side effects."""

from __future__ import annotations

import enum
import typing as t

from ..observe.node_identities import NodeIdentities
from ..site import NONE, Site


class Membership(enum.Enum):
    """A host's relationship to the production cluster."""

    MEMBER = enum.auto()  # even if it is down or has lost its data
    GUEST = enum.auto()
    REMOVED = enum.auto()  # removed, but not yet wiped
    EMPTY = enum.auto()
    ELSEWHERE = enum.auto()  # belongs to another cluster
    SILENT = enum.auto()  # unreachable and not a member


def classify_host(host: str, known: NodeIdentities, site: Site) -> Membership:
    """Classify a host using the quorum's member list or, without a quorum, the records and the data on disk."""
    name = known.name_node_of_host(host)
    cluster = site.production_cluster()
    if cluster and name in cluster.guests:
        return Membership.GUEST
    if name in site.production().members | (cluster.members | cluster.missing if cluster else NONE):
        return Membership.MEMBER
    node = site.nodes.get(host)
    if not node:
        return Membership.SILENT
    if not node.cluster or node.is_joining:
        return Membership.EMPTY
    return Membership.REMOVED if cluster and node.cluster == cluster.name else Membership.ELSEWHERE


def is_group_outdated(listed: t.Iterable[str], members: t.Collection[str]) -> bool:
    """Return whether production's members are known, and the inventory's production group lists none of them."""
    return bool(members) and set(members).isdisjoint(listed)


class ProductionHosts:
    """The hosts that a run has queried, classified by their relationship to production.

    :param listed: the hosts that the inventory lists as production
    """

    def __init__(self, site: Site, known: NodeIdentities, listed: t.Sequence[str]) -> None:
        self._site = site
        self._listed = listed
        asked = site.nodes.keys() | site.silent
        first_host_of: dict[str, str] = {}
        for host in (*filter(asked.__contains__, listed), *sorted(asked)):
            first_host_of.setdefault(known.name_node_of_host(host), host)
        self._hosts = {host: classify_host(host, known, site) for host in first_host_of.values()}

    def select(self, *kinds: Membership) -> list[str]:
        return [host for host, kind in self._hosts.items() if kind in kinds]

    def select_listed(self, *kinds: Membership) -> list[str]:
        return [host for host in self.select(*kinds) if host in self._listed]

    @property
    def is_recorded(self) -> bool:
        """Whether the event log has a record of this production cluster, and therefore of its members."""
        return self._site.store is not None and self._site.store.knows(self._site.production().cluster)

    @property
    def is_unlisted(self) -> bool:
        return is_group_outdated(self._listed, self.select(Membership.MEMBER))

    def list_members(self) -> list[str]:
        """Return the members. Without a quorum or a record, unreachable hosts are classified by the inventory."""
        if self._site.production_with_quorum() or self.is_recorded or self.is_unlisted:
            return self.select(Membership.MEMBER)
        # A host may only appear empty, for example because of a wrong path setting. If so, its API still responds.
        empty = self.select_listed(Membership.EMPTY)
        answering = [host for host in empty if self._site.nodes[host].name in self._site.api_responds]
        return self.select(Membership.MEMBER) + answering + self.select_listed(Membership.SILENT)

    def list_former(self) -> list[str]:
        """Return the inventory hosts of a replaced production cluster, if the event log has no record of its
        successor.
        """
        has_a_successor = self._site.production().generation > 1 or self.is_unlisted
        if self.is_recorded or not has_a_successor:
            return []
        others = self.select_listed(Membership.SILENT, Membership.ELSEWHERE)
        return [host for host in others if host not in self.list_members()]
