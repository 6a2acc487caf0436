# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Goals that add or replace a cluster member, and the helpers that they share with a move. No side effects."""

from __future__ import annotations

import typing as t

from ..facts.expansion_facts import copies_can_wait, find_cluster_to_replicate, find_expanded_cluster
from ..facts.goal_facts import find_broken_member, find_move_sides
from ..facts.new_members import goes_on_without_dsm, list_joined_members, list_starting_members, must_join_again
from ..facts.site_facts import is_starting_recovery, serves_clients, store_knows_members
from ..plan_types import Goal, Step
from ..site import UNACCEPTED, Cluster, Site
from ..steps.host_steps import ISOLATE, LIFT_ISOLATION, RESET
from ..steps.member_steps import AWAIT_PODS, AWAIT_QUORUM, JOIN, KEEP_MEMBER, LOWER_COPIES, RAISE_COPIES, REMOVE, REPAIR
from ..steps.recovery_steps import AWAIT_START
from ..steps.service_steps import ANNOUNCE, REDIRECT
from ..steps.store_steps import RECORD_MEMBERS
from .common import lacks_isolation, plan_lifting_isolation, plan_member_record


def expand_cluster(goal: Goal, site: Site) -> Step | None:
    """Goal: the host has joined the peer's cluster (by default, the restored cluster), or the cluster is big enough.

    If the cluster is serving clients, they can reach the new member like any other. Every member gets a replica of the
    data before the next host joins.
    """
    cluster = find_expanded_cluster(goal, site)
    is_served = cluster is not None and serves_clients(cluster, site)
    if goal.only_if_served and not is_served:
        return None
    if not cluster:
        return Step(JOIN, goal.host)
    if is_starting_recovery(cluster):
        return Step(AWAIT_START, site.hosts_with(cluster.name)[0], cluster=cluster.name)
    is_large_enough = not goal.peer and len(list_joined_members(cluster, site)) >= goal.wanted_size
    if is_large_enough and site.nodes[goal.host].name not in cluster.members:
        return _plan_replication(goal, site)
    return (
        plan_membership(goal.host, goal, cluster, site)
        or _plan_reconnection(goal.host, cluster, site)
        or _plan_announcement(goal, cluster, site)
        or _plan_replication(goal, site)
    )


def _plan_replication(goal: Goal, site: Site) -> Step | None:
    """Return the next step that gives every member a complete replica.

    If no step can do that, the remaining hosts still join, and ``check_expanded_copies`` reports the missing replicas.
    """
    cluster = find_cluster_to_replicate(goal, site)
    if not cluster:
        return None
    is_settled = list_joined_members(cluster, site) == cluster.members and not cluster.changing
    # Streaming fills only one node. The others may lack rows of the ranges that they have gained.
    repair = plan_database_repair(goal, cluster) if goal.did(RAISE_COPIES) else None
    if repair:
        return repair if is_settled or not copies_can_wait(goal, site) else None
    copies = cluster.copies
    # While a member is down, a higher count could leave part of the data without a majority.
    if not copies or not is_settled or "dsm_replication_steps" in site.unset:
        return None
    lacking = [site.nodes[host].name for host in site.hosts_with(cluster.name) if copies.lacks(site.nodes[host].name)]
    if not lacking:
        return None
    own = site.nodes[goal.host].name
    node = min(lacking, key=lambda name: (not copies.is_empty(name), name != own, name))
    datacenter = copies.datacenters[node]
    count = copies.choose_next_count(datacenter)
    step = Step(RAISE_COPIES, node=node, cluster=cluster.name, datacenter=datacenter, copies=count)
    return None if step in goal.done else step


def _plan_announcement(goal: Goal, cluster: Cluster, site: Site) -> Step | None:
    """Return the step that adds a new member to the nodes that clients use.

    Only task files are used for this, because a command might redirect clients to the new member alone.
    """
    has_just_joined = goal.did(JOIN, since=(ANNOUNCE,))
    if has_just_joined and site.redirects_by_tasks and serves_clients(cluster, site):
        return Step(ANNOUNCE, goal.host, nodes=cluster.up)
    return None


def _plan_reconnection(host: str, cluster: Cluster, site: Site) -> Step | None:
    """Return the step that removes a member's isolation. Another run may have let clients in during the join."""
    if site.nodes[host].isolated and _has_let_clients_in(cluster, site):
        return Step(LIFT_ISOLATION, host)
    return None


def _has_let_clients_in(cluster: Cluster, site: Site) -> bool:
    return cluster.was_opened or serves_clients(cluster, site)


def replace_node(goal: Goal, site: Site) -> Step | None:
    """Goal: the host has replaced a broken node as a production member.

    This is a move of one node. If the broken node is down, it is removed first, because it would block the join.
    """
    production = site.production_with_quorum()
    if not production:
        return Step(AWAIT_QUORUM, cluster=site.production().cluster)
    broken = find_broken_member(goal, production, site)
    if broken and broken not in production.up:
        return Step(REMOVE, node=broken, cluster=production.name)
    if step := plan_cluster_growth(goal, [goal.host], production, site):
        return step

    # A repair needs all members. It is due before a node that may hold unique writes leaves, and after streaming data.
    repair_is_due = bool(broken) or goal.did(RAISE_COPIES)
    if repair_is_due and production.members == production.up and (step := plan_database_repair(goal, production)):
        return step
    clients_reach_it = broken in site.service and not site.is_balanced
    if clients_reach_it or not serves_clients(production, site):
        return Step(REDIRECT, goal.host, nodes=production.members - {broken})
    if broken:
        return plan_lowering_before_removal(broken, goal, production) or Step(
            REMOVE, node=broken, cluster=production.name
        )
    return (
        plan_removed_host_wipe(site.nodes, production, site)
        or plan_lowering_copies(goal, production)
        or plan_member_record(production, site)
        or _plan_end_of_replacement(goal, production, site)
    )


def _plan_end_of_replacement(goal: Goal, production: Cluster, site: Site) -> Step | None:
    """Return the step that records the end of a replacement. The removal and join events mark its start."""
    has_begun = site.is_replacing or goal.did(REMOVE) or goal.did(JOIN)
    can_be_recorded = site.can_record and store_knows_members(site)
    if has_begun and can_be_recorded and not goal.did(RECORD_MEMBERS, since=(REMOVE, JOIN)):
        return Step(RECORD_MEMBERS, cluster=production.name)
    return None


# -- parts: each returns the next step towards a state, or None if that state is reached -------------------------------


def plan_membership(host: str, goal: Goal, cluster: Cluster, site: Site) -> Step | None:
    """Return the next step that makes a host a permanent member of a cluster."""
    node = site.nodes[host]
    if not cluster.has_quorum:
        return Step(AWAIT_QUORUM, cluster=cluster.name)
    if cluster.is_joined_by(node):
        return Step(JOIN, host, cluster=cluster.name)
    if cluster.lists_wiped(node):
        return Step(REMOVE, node=node.name, cluster=cluster.name)
    if must_join_again(goal, node, cluster):
        return _plan_after_failed_join(host, goal, cluster, site)
    if node.name in cluster.members:
        is_settled = node.name not in cluster.guests | cluster.unrecorded
        return None if is_settled else Step(KEEP_MEMBER, node=node.name, cluster=cluster.name)
    if node.cluster:
        return Step(RESET, host, cluster=node.cluster)
    # The isolation command may be meant for the DR node only. Clients do not know the other nodes yet.
    can_be_isolated = not any(
        name == "dsm_isolate_argv" and reason.code == "COMMAND_NAMES_OTHER_HOST"
        for name, reason in node.inventory.command_problems
    )
    is_kept_from_clients = cluster.stage in UNACCEPTED and not _has_let_clients_in(cluster, site)
    if is_kept_from_clients and can_be_isolated and lacks_isolation(host, goal, site):
        return Step(ISOLATE, host)
    if node.isolated and not is_kept_from_clients:
        return Step(LIFT_ISOLATION, host)
    return Step(JOIN, host, cluster=cluster.name)


def _plan_after_failed_join(host: str, goal: Goal, cluster: Cluster, site: Site) -> Step:
    """Return the next step towards removing a half-joined node from production, so that it can join again.

    Only a failover or an abort may wipe the nodes of other clusters. There, the join step reports its error again.
    """
    if not site.is_production(cluster):
        return Step(JOIN, host, cluster=cluster.name)
    node = site.nodes[host].name
    return plan_lowering_before_removal(node, goal, cluster) or Step(REMOVE, node=node, cluster=cluster.name)


def plan_cluster_growth(goal: Goal, hosts: t.Sequence[str], cluster: Cluster, site: Site) -> Step | None:
    """Return the next step that makes these hosts members.

    Each receives its replicas and starts DSM before the next one joins.
    """
    is_under_way = bool(find_move_sides(goal, site).leaving or goal.broken_node) or goal.did(JOIN)
    # While a node is about to leave, its data centre deliberately has fewer replicas than nodes.
    lowering = goal.last(LOWER_COPIES, since=(REMOVE, JOIN))
    copies = cluster.copies
    for host in hosts:
        step = plan_membership(host, goal, cluster, site)
        if step and site.nodes[host].name not in cluster.members:
            return _plan_waiting_for_pods(goal, cluster, site) or step
        if step:
            return step
        node = site.nodes[host].name
        if not is_under_way or not copies or not copies.lacks(node):
            continue
        datacenter = copies.datacenters[node]
        if not lowering or lowering.datacenter != datacenter:
            return Step(RAISE_COPIES, node=node, datacenter=datacenter, copies=len(copies.nodes(datacenter)))
    return plan_lifting_isolation(cluster, site) or _plan_waiting_for_pods(goal, cluster, site)


def _plan_waiting_for_pods(goal: Goal, cluster: Cluster, site: Site) -> Step | None:
    """Return the step that waits for the new members' pods, except those that the operator has given up."""
    starting = list_starting_members(goal, cluster, site)
    awaited = frozenset(node for node in starting if not goes_on_without_dsm(goal, node))
    return Step(AWAIT_PODS, nodes=awaited, cluster=cluster.name) if awaited else None


def plan_database_repair(goal: Goal, cluster: Cluster) -> Step | None:
    """Return a repair step, unless this run has repaired the database since data last moved.

    A completed repair cannot be observed. It covers only the nodes that were members at the time; another run may have
    added a node since.
    """
    removals_move_data = cluster.copies is not None and cluster.copies.are_shared()
    moving_data = (JOIN, RAISE_COPIES, REMOVE) if removals_move_data else (JOIN, RAISE_COPIES)
    repair = goal.last(REPAIR, since=moving_data)
    if repair and cluster.members <= repair.nodes:
        return None
    return Step(REPAIR, nodes=cluster.members, cluster=cluster.name)


def plan_lowering_before_removal(node: str, goal: Goal, cluster: Cluster) -> Step | None:
    """Return the step that lowers the replica count after the first attempt to remove a node has failed."""
    removal = Step(REMOVE, node=node, cluster=cluster.name)
    has_failed_once = goal.done.count(removal) == 1 and goal.did(REMOVE, since=(LOWER_COPIES,))
    copies = cluster.copies
    if not has_failed_once or not copies or node not in copies.datacenters:
        return None
    datacenter = copies.datacenters[node]
    return Step(LOWER_COPIES, goal.first_host, datacenter=datacenter, copies=len(copies.nodes(datacenter)) - 1)


def plan_lowering_copies(goal: Goal, cluster: Cluster) -> Step | None:
    """Return the step that lowers the replica count in a data centre that still counts removed nodes."""
    copies = cluster.copies
    datacenter = copies.datacenter_with_too_many() if copies else ""
    if not copies or not datacenter:
        return None
    return Step(LOWER_COPIES, goal.first_host, datacenter=datacenter, copies=len(copies.nodes(datacenter)))


def plan_removed_host_wipe(hosts: t.Iterable[str], cluster: Cluster, site: Site) -> Step | None:
    """Return the step that wipes the next host in ``hosts`` that has left the cluster but still holds its data."""
    for host in hosts:
        node = site.nodes[host]
        if node.cluster == cluster.name and node.name not in cluster.members:
            return Step(RESET, host, cluster=cluster.name)
    return None
