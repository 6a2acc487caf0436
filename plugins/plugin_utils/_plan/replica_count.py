# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Counts the data replicas in a cluster's database. No side effects.

A keyspace specifies a replica count for each data centre. Reads and writes need more than half of the total, whether or
not those replicas exist. The vendor does not document whether DSM adjusts the counts when a node joins or leaves.
"""

from __future__ import annotations

import typing as t

from ...module_utils._cluster import quorum

#: The data centre name for a keyspace that spreads its replicas over all nodes (SimpleStrategy)
ANYWHERE = "*"
#: Cassandra's own keyspace for the database logins
_LOGINS = "system_auth"


class Keyspace(t.NamedTuple):
    """A database keyspace and its replicas."""

    name: str
    named: t.Mapping[str, int]  # the configured replica count for each data centre
    holders: frozenset[str]  # nodes that hold some of its data; only a full repair ensures that they hold all of it

    @property
    def needed(self) -> int:
        """The number of replicas that reads and writes need."""
        return quorum.count_quorum_size(sum(self.named.values()))


class ReplicaLayout(t.NamedTuple):
    """The location of a cluster's data."""

    datacenters: t.Mapping[str, str]  # each member's data centre, according to the database
    keyspaces: tuple[Keyspace, ...]

    def nodes(self, datacenter: str) -> frozenset[str]:
        return frozenset(node for node, own in self.datacenters.items() if datacenter in (own, ANYWHERE))

    def count_living_copies(self, keyspace: Keyspace, up: frozenset[str]) -> int:
        """Return the number of a keyspace's replicas that are on the nodes in ``up``."""
        found = 0
        for datacenter, named in keyspace.named.items():
            nodes = self.nodes(datacenter)
            # If there are more nodes than replicas, some nodes may legitimately hold no data.
            counting = nodes & up if named < len(nodes) else nodes & up & keyspace.holders
            found += min(named, len(counting))
        return found

    def lacks(self, node: str) -> bool:
        """Return whether a member's data centre has too few replicas configured, or the member's replica is missing."""
        datacenter = self.datacenters.get(node, "")
        size = len(self.nodes(datacenter))
        if not size:
            return False
        for keyspace in self._by_datacenter():
            named = keyspace.named.get(datacenter, 0)
            each_node_has_one = named >= size
            if named < min(size, quorum.ENOUGH) or (each_node_has_one and node not in keyspace.holders):
                return True
        return False

    def has_too_few(self, up: frozenset[str]) -> bool:
        """Return whether a running member lacks its replica, or DSM's data is spread over the nodes too thinly."""
        wanted = min(len(self.datacenters), quorum.ENOUGH)
        of_dsm = [keyspace for keyspace in self.keyspaces if keyspace.name != _LOGINS]
        is_spread_thinly = any(keyspace.named.get(ANYWHERE, wanted) < wanted for keyspace in of_dsm)
        return is_spread_thinly or any(map(self.lacks, up))

    def choose_next_count(self, datacenter: str) -> int:
        """Return the next replica count on the way to one replica for each node in a data centre.

        The count grows by one, because two new replicas could form a majority that has not received the data yet.
        """
        present = max((keyspace.named.get(datacenter, 0) for keyspace in self._by_datacenter()), default=0)
        return min(present + 1, len(self.nodes(datacenter)))

    def is_empty(self, node: str) -> bool:
        """Return whether a member is missing the data of a keyspace that it should hold in full."""
        datacenter = self.datacenters.get(node, "")
        for keyspace in self._by_datacenter():
            shares_them = 0 < keyspace.named.get(datacenter, 0) < len(self.nodes(datacenter))
            if not shares_them and node not in keyspace.holders:
                return True
        return False

    def datacenter_with_too_many(self) -> str:
        """Return a data centre that has more replicas configured than it has nodes, or ""."""
        for keyspace in self.keyspaces:
            for datacenter, named in keyspace.named.items():
                if datacenter != ANYWHERE and named > len(self.nodes(datacenter)):
                    return datacenter
        return ""

    def are_shared(self) -> bool:
        """Return whether a replicated keyspace has fewer replicas than nodes, so that removing a node moves data."""
        for keyspace in self.keyspaces:
            if any(1 < named < len(self.nodes(datacenter)) for datacenter, named in keyspace.named.items()):
                return True
        return False

    def _by_datacenter(self) -> list[Keyspace]:
        return [keyspace for keyspace in self.keyspaces if ANYWHERE not in keyspace.named]

    # -- predicted layouts after a step --------------------------------------------------------------------------------
    def with_copy_count(self, datacenter: str, count: int, holder: str = "") -> ReplicaLayout:
        """Return the layout after a data centre's replica count is set to ``count`` and ``holder`` has the data."""
        keyspaces = []
        for keyspace in self.keyspaces:
            named = keyspace.named if ANYWHERE in keyspace.named else {**keyspace.named, datacenter: count}
            keyspaces.append(Keyspace(keyspace.name, named, keyspace.holders | {holder}))
        return self._replace(keyspaces=tuple(keyspaces))

    def with_member(self, node: str, label: str) -> ReplicaLayout:
        """Return the layout after a node has joined with a replica.

        An unlabelled node joins an existing data centre.
        """
        datacenter = label or min(self.datacenters.values())
        grown = self._replace(datacenters={**self.datacenters, node: datacenter})
        return grown.with_copy_count(datacenter, len(grown.nodes(datacenter)), node)

    def without_member(self, node: str) -> ReplicaLayout:
        """Return the layout after a node has left and the replica counts have been adjusted."""
        datacenter = self.datacenters.get(node)
        if not datacenter:
            return self
        smaller = self._replace(datacenters={name: own for name, own in self.datacenters.items() if name != node})
        return smaller.with_copy_count(datacenter, len(smaller.nodes(datacenter)))
