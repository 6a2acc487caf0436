# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks that every node holds all data, which :mod:`quorum` assumes when it counts nodes. No side effects."""

from __future__ import annotations

from collections import Counter

from ..cluster_model import ClusterReading

_LOOK = "nodetool status KEYSPACE in a database pod must show 100 % for each node"
REMEDIES = {
    "NOT_ALL_DATA": (
        "replicate each keyspace to all nodes and run a repair (see the vendor's article on Cassandra replication "
        f"in DSM). Afterwards, {_LOOK}"
    ),
    "COPIES_UNKNOWN": f"check each DSM keyspace: {_LOOK}",
}


def ring_shows_shares(cluster: ClusterReading) -> bool:
    """Return whether ``nodetool status`` shows data ownership. It does if all keyspaces are replicated alike."""
    return any(member.ring.owns is not None for member in cluster.members if member.ring)


def check_full_replication(cluster: ClusterReading) -> tuple[str, str] | None:
    """Return a code and a message if any node lacks part of the data, or if the replication settings are unknown."""
    lacking = _list_missing_copies(cluster)
    if lacking:
        message = f"not every node holds all data ({', '.join(lacking)})"
        return (
            "NOT_ALL_DATA",
            f"{message}, so it takes fewer failures to stop writes or lose data than the node count suggests.",
        )
    if cluster.replication is not None and not cluster.replication:
        return "COPIES_UNKNOWN", "the database does not report whether every node holds all data."
    return None


def count_copies(cluster: ClusterReading) -> int | None:
    """Return how many copies of the data the ring's nodes hold, or None if the database does not report it."""
    ring = [member.ring for member in cluster.members if member.ring]
    if ring_shows_shares(cluster):
        return round(sum(node.owns or 0 for node in ring) / 100)
    sizes = Counter(node.datacenter for node in ring)
    sizes[""] = len(ring)
    keyspaces = (cluster.replication or {}).values()
    return min((sum(min(count, sizes[place]) for place, count in one.items()) for one in keyspaces), default=None)


def _list_missing_copies(cluster: ClusterReading) -> list[str]:
    """Describe each node that holds only part of the data, and each keyspace with too few replicas."""
    settled = [(member.name, member.ring) for member in cluster.members if member.ring and not member.ring.is_changing]
    lacking = [f"{name} holds {ring.owns:g} %" for name, ring in settled if ring.owns is not None and ring.owns < 100]
    for keyspace, copies in sorted((cluster.replication or {}).items()):
        ignores_datacenters = "" in copies
        sizes = {"": len(settled)} if ignores_datacenters else Counter(ring.datacenter for _name, ring in settled)
        for place, size in sizes.items():
            if copies.get(place, 0) < size:
                where = f" in {place}" if place else ""
                lacking.append(f"keyspace {keyspace} has {copies.get(place, 0)} of {size} copies{where}")
    return lacking
