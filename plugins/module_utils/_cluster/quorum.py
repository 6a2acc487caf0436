# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Calculates quorum (n // 2 + 1), both across all nodes and within each data centre. No side effects.

Each node counts as one replica. This is correct only if every node holds all data, which :mod:`replication` checks.
"""

from __future__ import annotations

import typing as t
from collections import Counter
from dataclasses import dataclass

FULL = "full"
READ_ONLY = "read_only"
DOWN = "down"
#: The number of members per cluster, and of replicas per data centre, needed to survive the loss of one
ENOUGH = 3


def count_quorum_size(size: int) -> int:
    """Return the quorum for ``size`` nodes. The result for an empty group is 1, so it never has quorum."""
    if size < 0:
        raise ValueError("a group cannot have a negative number of nodes")
    return size // 2 + 1


def is_majority(count: int, size: int) -> bool:
    """Return whether ``count`` out of ``size`` nodes or replicas form a quorum."""
    return count >= count_quorum_size(size)


def count_tolerated_failures(size: int) -> int:
    """Return how many of ``size`` nodes may fail before the quorum is lost."""
    return max(0, size - count_quorum_size(size))


@dataclass(frozen=True)
class QuorumCount:
    """The number of nodes in a group, and how many of them are up."""

    size: int
    up: int

    @property
    def met(self) -> bool:
        return is_majority(self.up, self.size)

    def as_dict(self) -> dict[str, t.Any]:
        """Return a dictionary for module results."""
        return {"size": self.size, "needed": count_quorum_size(self.size), "up": self.up, "met": self.met}


@dataclass(frozen=True)
class ClusterQuorum:
    """A cluster's global quorum and the quorum in each data centre. Unlabelled nodes only count globally."""

    everything: QuorumCount
    datacenters: dict[str, QuorumCount]

    def as_dict(self) -> dict[str, t.Any]:
        """Return a dictionary for module results."""
        return {
            "global": self.everything.as_dict(),
            "datacenters": {name: count.as_dict() for name, count in sorted(self.datacenters.items())},
        }

    def state(self) -> tuple[str, list[str]]:
        """Return ``full``, ``read_only`` or ``down``, and the data centres that are still serving requests.

        Read-only mode needs labels, and a data centre with a local quorum.
        """
        if self.everything.met:
            return FULL, sorted(name for name, count in self.datacenters.items() if count.up)
        serving = sorted(name for name, count in self.datacenters.items() if count.met)
        return (READ_ONLY, serving) if serving else (DOWN, [])


def build_cluster_quorum(nodes: t.Iterable[tuple[str | None, bool]]) -> ClusterQuorum:
    """Return the quorum of a cluster whose nodes are given as ``(data centre or None, up)``."""
    nodes = list(nodes)
    size = Counter(datacenter for datacenter, _is_up in nodes)
    up = Counter(datacenter for datacenter, is_up in nodes if is_up)
    return ClusterQuorum(
        QuorumCount(sum(size.values()), sum(up.values())),
        {name: QuorumCount(number, up[name]) for name, number in size.items() if name is not None},
    )


def survives_removal(size: int, survivors_up: int, helps: bool = False) -> bool:
    """Return whether one node can leave a cluster of ``size`` nodes when ``survivors_up`` other nodes are up.

    Committing the removal requires quorum at the old size; the departing node counts towards this if ``helps`` is set.
    The remaining nodes then require quorum at the new size.
    """
    return is_majority(survivors_up + helps, size) and is_majority(survivors_up, size - 1)
