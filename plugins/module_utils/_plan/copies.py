# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Counts the copies of the data in the database of a cluster. Pure.

A keyspace names a number of copies for each data centre. Reads and writes need more than half of their sum, whether
these copies exist or not. It is not published whether DSM adapts the numbers when a node joins or leaves.
"""

from __future__ import annotations

import typing as t

#: The data centre of a keyspace that spreads its copies over all nodes (SimpleStrategy)
ANYWHERE = "*"
#: Members that a cluster needs to survive the loss of one, and copies that a data centre needs for that.
ENOUGH = 3


class Keyspace(t.NamedTuple):
    """A part of the database."""

    name: str
    named: t.Mapping[str, int]  # copies by data centre
    holders: frozenset[str]  # nodes that have bytes of it; only a full repair makes sure that they have all

    @property
    def needed(self) -> int:
        return sum(self.named.values()) // 2 + 1


class Copies(t.NamedTuple):
    """Where the data of a cluster is."""

    places: t.Mapping[str, str]  # the data centre of each member, as the database knows it
    keyspaces: tuple[Keyspace, ...]

    def nodes(self, place: str) -> frozenset[str]:
        return frozenset(name for name, there in self.places.items() if place in (there, ANYWHERE))

    def living(self, keyspace: Keyspace, up: frozenset[str]) -> int:
        """Return how many copies these nodes have. Where nodes share the copies, some may rightly hold nothing."""
        found = 0
        for place, named in keyspace.named.items():
            nodes = self.nodes(place)
            found += min(named, len(nodes & up if named < len(nodes) else nodes & up & keyspace.holders))
        return found

    def lacks(self, node: str) -> bool:
        """Whether a keyspace names too few copies in the data centre of a member, or the member has not got its own."""
        place = self.places.get(node, "")
        size = len(self.nodes(place))
        named = [(one.named.get(place, 0), one) for one in self.keyspaces if size and ANYWHERE not in one.named]
        return any(count < min(size, ENOUGH) or (count >= size and node not in one.holders) for count, one in named)

    def is_empty(self, node: str) -> bool:
        """Whether a member holds nothing of a keyspace, and does not share its copies with others either."""
        place = self.places.get(node, "")
        unshared = (one for one in self.keyspaces if not 0 < one.named.get(place, 0) < len(self.nodes(place)))
        return any(ANYWHERE not in one.named and node not in one.holders for one in unshared)

    def surplus(self) -> str:
        """Return a data centre in which a keyspace names more copies than it has nodes."""
        named = (pair for one in self.keyspaces for pair in one.named.items())
        return next((place for place, count in named if place != ANYWHERE and count > len(self.nodes(place))), "")

    def are_shared(self) -> bool:
        """Whether nodes hold parts of a keyspace with several copies, so that each removal moves data between them."""
        return any(1 < count < len(self.nodes(place)) for one in self.keyspaces for place, count in one.named.items())

    def naming(self, place: str, count: int, holder: str = "") -> Copies:
        """Return the copies after the keyspaces were given this number for a data centre, and a node fetched them."""
        keyspaces = (
            Keyspace(
                one.name, one.named if ANYWHERE in one.named else {**one.named, place: count}, one.holders | {holder}
            )
            for one in self.keyspaces
        )
        return self._replace(keyspaces=tuple(keyspaces))
