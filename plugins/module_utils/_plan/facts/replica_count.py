# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Counts the copies of the data in the database of a cluster. Pure.

A keyspace names a number of copies for each data centre. Reads and writes need more than half of their sum, whether
these copies exist or not. It is not published whether DSM adapts the numbers when a node joins or leaves.
"""

from __future__ import annotations

import typing as t

from ..._cluster import quorum

#: The data centre of a keyspace that spreads its copies over all nodes (SimpleStrategy)
ANYWHERE = "*"
#: Members that a cluster needs to survive the loss of one, and copies that a data centre needs for that
ENOUGH = 3


class Keyspace(t.NamedTuple):
    """A part of the database."""

    name: str
    named: t.Mapping[str, int]  # copies by data centre
    holders: frozenset[str]  # nodes that have bytes of it; only a full repair makes sure that they have all

    @property
    def needed(self) -> int:
        """The copies that reads and writes need."""
        return quorum.count_quorum_size(sum(self.named.values()))


class ReplicaLayout(t.NamedTuple):
    """Where the data of a cluster is."""

    datacenters: t.Mapping[str, str]  # of each member, as the database knows it
    keyspaces: tuple[Keyspace, ...]

    def nodes(self, datacenter: str) -> frozenset[str]:
        return frozenset(node for node, own in self.datacenters.items() if datacenter in (own, ANYWHERE))

    def count_living_copies(self, keyspace: Keyspace, up: frozenset[str]) -> int:
        """Return how many copies of a keyspace these nodes have."""
        found = 0
        for datacenter, named in keyspace.named.items():
            nodes = self.nodes(datacenter)
            # Where nodes share the copies, some may rightly hold nothing.
            counting = nodes & up if named < len(nodes) else nodes & up & keyspace.holders
            found += min(named, len(counting))
        return found

    def lacks(self, node: str) -> bool:
        """Return whether a keyspace names too few copies in the data centre of a member, or it has not got its own."""
        datacenter = self.datacenters.get(node, "")
        size = len(self.nodes(datacenter))
        if not size:
            return False
        for keyspace in self._by_datacenter():
            named = keyspace.named.get(datacenter, 0)
            each_node_has_one = named >= size
            if named < min(size, ENOUGH) or (each_node_has_one and node not in keyspace.holders):
                return True
        return False

    def is_empty(self, node: str) -> bool:
        """Return whether a member holds nothing of a keyspace, and does not share its copies with others either."""
        datacenter = self.datacenters.get(node, "")
        for keyspace in self._by_datacenter():
            shares_them = 0 < keyspace.named.get(datacenter, 0) < len(self.nodes(datacenter))
            if not shares_them and node not in keyspace.holders:
                return True
        return False

    def datacenter_with_too_many(self) -> str:
        """Return a data centre in which a keyspace names more copies than it has nodes, or ""."""
        for keyspace in self.keyspaces:
            for datacenter, named in keyspace.named.items():
                if datacenter != ANYWHERE and named > len(self.nodes(datacenter)):
                    return datacenter
        return ""

    def are_shared(self) -> bool:
        """Return whether nodes hold parts of a keyspace with several copies, so that a removal moves data."""
        for keyspace in self.keyspaces:
            if any(1 < named < len(self.nodes(datacenter)) for datacenter, named in keyspace.named.items()):
                return True
        return False

    def _by_datacenter(self) -> list[Keyspace]:
        return [keyspace for keyspace in self.keyspaces if ANYWHERE not in keyspace.named]

    # -- as they are expected after a step ----------------------------------------------------------------------------
    def with_copy_count(self, datacenter: str, count: int, holder: str = "") -> ReplicaLayout:
        """Return the copies after the keyspaces were given this number for a data centre, and a node fetched them."""
        keyspaces = []
        for keyspace in self.keyspaces:
            named = keyspace.named if ANYWHERE in keyspace.named else {**keyspace.named, datacenter: count}
            keyspaces.append(Keyspace(keyspace.name, named, keyspace.holders | {holder}))
        return self._replace(keyspaces=tuple(keyspaces))

    def with_member(self, node: str, label: str) -> ReplicaLayout:
        """Return the copies after a node has joined, and got one. Without a label, it is where the others are."""
        datacenter = label or min(self.datacenters.values())
        grown = self._replace(datacenters={**self.datacenters, node: datacenter})
        return grown.with_copy_count(datacenter, len(grown.nodes(datacenter)), node)

    def without_member(self, node: str) -> ReplicaLayout:
        """Return the copies after a node has left, and the keyspaces no longer count on it."""
        datacenter = self.datacenters.get(node)
        if not datacenter:
            return self
        smaller = self._replace(datacenters={name: own for name, own in self.datacenters.items() if name != node})
        return smaller.with_copy_count(datacenter, len(smaller.nodes(datacenter)))
