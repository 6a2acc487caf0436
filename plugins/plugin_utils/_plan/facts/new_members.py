# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Facts about the members that a goal adds to a cluster: whether DSM works on them. No side effects.

Only a node's own pods can show this. An API reply cannot, because other nodes answer in its place.
"""

from __future__ import annotations

from ..plan_types import Goal
from ..site import NONE, Cluster, Node, Site


def list_new_members(goal: Goal, cluster: Cluster, site: Site) -> frozenset[str]:
    """Return the members of a cluster that are the goal's own hosts."""
    nodes = [site.nodes[host] for host in (goal.host, *goal.hosts) if host in site.nodes]
    return cluster.members.intersection(node.name for node in nodes if node.cluster == cluster.name)


def list_starting_members(goal: Goal, cluster: Cluster, site: Site) -> frozenset[str]:
    """Return the new members that a goal must wait for, because their database is up but their pods are not ready."""
    # An expansion follows a failover, and must not be held up by a node that has already joined.
    if not goal.traits.exchanges_members and goal.kind != "prepare":
        return NONE
    return list_new_members(goal, cluster, site) & cluster.up & cluster.unready


def is_half_joined(node: Node, cluster: Cluster) -> bool:
    """Return whether a node has entered a cluster, although its join failed and DSM does not work there."""
    is_member = node.cluster == cluster.name and node.name in cluster.members
    return is_member and bool(node.join_failure) and node.name not in cluster.working


def list_joined_members(cluster: Cluster, site: Site) -> frozenset[str]:
    """Return the members that are up, excluding those that are only half joined."""
    return cluster.up - {node.name for node in site.nodes.values() if is_half_joined(node, cluster)}


def goes_on_without_dsm(goal: Goal, node: str) -> bool:
    """Return whether the operator lets a move or replacement continue although DSM does not work on a node."""
    is_overridden = "NOT_SERVING" in goal.accept or goal.accepts_for("NOT_SERVING", node)
    return goal.traits.exchanges_members and is_overridden


def must_join_again(goal: Goal, node: Node, cluster: Cluster) -> bool:
    """Return whether a node's failed join stands in the way of a goal that wants the node as a member."""
    return is_half_joined(node, cluster) and not goes_on_without_dsm(goal, node.name)
