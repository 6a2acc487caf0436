# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Plans the recording of events that the store missed. No side effects.

The store may have been unreachable or read-only, or a run was interrupted. A recovery never waits for these records.
"""

from __future__ import annotations

from ..facts.back_out_facts import is_absent_guest
from ..facts.new_members import list_new_members
from ..facts.site_facts import find_current_recovery, is_recovery_with_data, serves_clients
from ..plan_types import Goal, Step
from ..site import Cluster, Site
from ..steps.host_steps import RESET
from ..steps.member_steps import JOIN, JOIN_AS_GUEST
from ..steps.store_steps import CATCH_UP, RECORD_DEPARTURE, RECORD_JOIN


def plan_missed_record(goal: Goal, following: Step | None, site: Site) -> Step | None:
    """Return the step that records one missed event. A run tries each such step once and continues if it fails.

    :param following: the goal's own next step
    """
    if not goal.traits.catches_up or not site.store or not site.can_record or not site.store.accepted:
        return None
    missed = (
        _plan_approval_record(goal, site),
        _plan_cancellation_record(goal, site),
        _plan_restore_record(goal, following, site),
        *_plan_join_records(goal, following, site),
        _plan_departure_record(goal, following, site),
    )
    return next((step for step in missed if step and step not in goal.done), None)


def _plan_approval_record(goal: Goal, site: Site) -> Step | None:
    """Return the step that records a cluster as production if its nodes report an approval that the store missed."""
    production = site.production_with_quorum()
    if not site.store or not production or not production.generation or not site.store.has_missed(production.name):
        return None
    if not (site.store.knows(production.name) or _is_a_successor(goal, production, site)):
        return None
    is_meant = goal.kind == "abort" or _is_being_approved(goal, production, site)
    if not is_meant and not serves_clients(production, site):
        return None
    return Step(
        CATCH_UP, _choose_cluster_host(production, site), cluster=production.name, generation=production.generation
    )


def _is_being_approved(goal: Goal, cluster: Cluster, site: Site) -> bool:
    return goal.kind == "open" and goal.accepted_by_person and site.cluster_on(goal.host) == cluster


def _is_a_successor(goal: Goal, cluster: Cluster, site: Site) -> bool:
    """Return whether a cluster that is unknown to the store succeeds the recorded production cluster.

    The evidence is either an operator's approval or the presence of its source backup in the store.
    """
    if not is_recovery_with_data(cluster):
        return False
    has_its_backup = site.find_backup_with(cluster.restored) is not None
    # A goal that chooses a backup must still be able to recognise an outdated copy of the store.
    return _is_being_approved(goal, cluster, site) or (has_its_backup and not goal.traits.restores)


def _plan_cancellation_record(goal: Goal, site: Site) -> Step | None:
    """Return the step that records the wipe of a restored cluster, provided that production is operational.

    Every host must confirm that the cluster is gone.
    """
    recovery = site.store.recovery if site.store else None
    if not recovery or not recovery.members:
        return None
    if recovery.cluster in site.clusters or recovery.cluster in goal.wiped:
        return None
    if site.silent or not site.production_with_quorum() or not recovery.members <= site.nodes_without(recovery.cluster):
        return None
    return Step(CATCH_UP, node=min(recovery.members), cluster=recovery.cluster)


def _plan_restore_record(goal: Goal, following: Step | None, site: Site) -> Step | None:
    """Return the step that records the restore into the goal's cluster, unless that cluster is about to be wiped."""
    cluster = find_current_recovery(site) if goal.kind == "expand" else site.cluster_on(goal.host)
    if not cluster or not cluster.restore_is_unrecorded or cluster.generation:
        return None
    if following and following.kind is RESET and following.cluster == cluster.name:
        return None
    return Step(CATCH_UP, _choose_cluster_host(cluster, site), cluster=cluster.name)


def _plan_join_records(goal: Goal, following: Step | None, site: Site) -> list[Step]:
    """Return the steps that record the joins of the goal's own hosts, if a run stopped before it could record them."""
    if following and following.kind in (JOIN, JOIN_AS_GUEST):
        # The step may finish an interrupted join, which it then records itself.
        return []
    if any(node.join_is_running for node in site.nodes.values()):
        # The step also deletes the join token, which all joins share.
        return []
    steps = []
    for cluster in site.clusters.values():
        for node in sorted(_list_finished_joins(goal, cluster, site) & cluster.unrecorded_joins):
            steps.append(Step(RECORD_JOIN, node=node, cluster=cluster.name))
    return steps


def _list_finished_joins(goal: Goal, cluster: Cluster, site: Site) -> frozenset[str]:
    """Return the members that a goal adds to a cluster, if DSM works on them and so has the master key."""
    joined = list_new_members(goal, cluster, site) & cluster.working
    if goal.kind in ("prepare", "back_out"):
        return joined & cluster.guests
    adds_members = goal.kind == "expand" or goal.traits.exchanges_members
    return joined if adds_members else frozenset()


def _plan_departure_record(goal: Goal, following: Step | None, site: Site) -> Step | None:
    """Return the step that ends a preparation in the event log, once nothing else is left to do."""
    if following or goal.kind not in ("prepare", "back_out") or not is_absent_guest(goal.host, site):
        return None
    return Step(RECORD_DEPARTURE, node=site.nodes[goal.host].name, cluster=site.production().cluster)


def _choose_cluster_host(cluster: Cluster, site: Site) -> str:
    """Return the host on which a cluster was restored or, failing that, any host that is running it."""
    running = [host for host in site.hosts_with(cluster.name) if site.nodes[host].name in cluster.up]
    return cluster.restored_on or next(iter(running or site.hosts_with(cluster.name)))
