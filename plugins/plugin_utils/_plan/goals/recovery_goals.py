# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Disaster goals: restore a backup, redirect clients to the restored cluster, or cancel the recovery.

No side effects.
"""

from __future__ import annotations

from ..facts.backup_choice import has_another_backup
from ..facts.client_facts import ClientUse, judge_client_use
from ..facts.goal_facts import is_given_up
from ..facts.site_facts import (
    any_cluster_serves_clients,
    find_replaced_production,
    is_starting_recovery,
    serves_clients,
    store_knows_members,
    store_takes_backups,
)
from ..plan_types import Goal, Step
from ..rules.setup_rules import goes_without_backups
from ..site import RECOVERING, RECOVERY, Cluster, Site, Stage
from ..steps.host_steps import LIFT_ISOLATION, RESET
from ..steps.member_steps import AWAIT_QUORUM
from ..steps.service_steps import ACCEPT, ENABLE_BACKUPS, NOTE_CLIENTS, REDIRECT
from ..steps.store_steps import RECORD_MEMBERS, VERIFY
from .common import (
    must_finish_redirection,
    plan_cluster_creation,
    plan_config_copy,
    plan_lifting_isolation,
    plan_member_record,
    plan_missing_recovery_config,
)
from .restore_sequence import choose_backup_to_restore, plan_backup_verification, plan_restore_step, plan_wait_for_start


def fail_over(goal: Goal, site: Site) -> Step | None:
    """Goal: the host has restored the requested backup (by default, the best one it can decrypt) and the keys work.

    An existing recovery on the host is kept unless the operator starts over or requests another backup. Any other
    cluster on the host must be wiped. The ``a_person_allows_it`` rule determines which approval that needs.
    """
    cluster = site.cluster_on(goal.host)
    if not cluster:
        return (
            plan_backup_verification(goal, RECOVERY, site)
            or plan_config_copy(goal.host, site, from_any_host=True)
            or plan_missing_recovery_config(goal.host, site)
            or plan_cluster_creation(goal, RECOVERY, site)
        )

    another_is_requested = has_another_backup(cluster, goal.choice, site)
    if is_given_up(goal, cluster, site) or (cluster.stage is Stage.RESTORED and another_is_requested):
        return _plan_second_verification(goal, site) or _plan_recovery_wipe(cluster, goal.host, site)

    is_member = site.nodes[goal.host].name in cluster.permanent_members
    if is_member and cluster.stage in RECOVERING:
        return plan_restore_step(goal, cluster, site)

    is_production = bool(cluster.generation) and site.is_production(cluster)
    works_or_starts = cluster.has_quorum or is_starting_recovery(cluster)
    if is_member and is_production and not another_is_requested and works_or_starts:
        return plan_wait_for_start(goal, cluster, site)
    # The host is used for something else. If it is in a production cluster with a quorum, the rules always refuse.
    return Step(RESET, goal.host, cluster=cluster.name)


def _plan_second_verification(goal: Goal, site: Site) -> Step | None:
    """Return a step that verifies the replacement backup once more, in case it has been damaged in the meantime."""
    backup = choose_backup_to_restore(goal, RECOVERY, site)
    if not backup or not site.can_record or goal.did(RESET):
        return None
    step = Step(VERIFY, backup=backup.number)
    return None if step in goal.done else step


def _plan_recovery_wipe(recovery: Cluster, confirmed: str, site: Site) -> Step:
    """Return the step that wipes a recovery's next host, so that the cluster does not keep running there."""
    return Step(RESET, _sort_confirmed_last(site.hosts_with(recovery.name), confirmed)[0], cluster=recovery.name)


def _sort_confirmed_last(hosts: list[str], confirmed: str) -> list[str]:
    """Return hosts in wipe order. The confirmed host is last, so that an interrupted command can be repeated."""
    return sorted(hosts, key=lambda host: (host == confirmed, host))


def open_service(goal: Goal, site: Site) -> Step | None:
    """Goal: ``fail_over`` is complete and clients use the restored cluster.

    If an operator approves the cluster, it also becomes production and takes backups.

    If the store is not writable, the records and the first backup are left to a later run.
    """
    if step := fail_over(goal, site):
        return step
    cluster = site.clusters[site.nodes[goal.host].cluster]
    if goal.accepted_by_person and not site.is_production(cluster):
        return Step(ACCEPT, goal.host, generation=_choose_next_generation(cluster, site))
    if step := plan_lifting_isolation(cluster, site):
        return step
    is_unfinished = site.nodes[goal.host].is_redirecting and must_finish_redirection(goal, site)
    if is_unfinished or not serves_clients(cluster, site):
        return Step(REDIRECT, goal.host, nodes=cluster.up)
    if step := _plan_client_note(goal, cluster, site):
        return step
    if not goal.accepted_by_person:
        return None
    if step := plan_member_record(cluster, site):
        return step
    if cluster.makes_backups or goes_without_backups(goal, site):
        return None
    # The only evidence that backups are enabled is a backup in the store.
    if goal.did(ENABLE_BACKUPS) and not store_takes_backups(site):
        return None
    return Step(ENABLE_BACKUPS, goal.host)


def _plan_client_note(goal: Goal, cluster: Cluster, site: Site) -> Step | None:
    """Return the step that records that a load balancer is already sending clients to the cluster.

    Only a canary value shows where a load balancer sends clients. The status does not write a canary value, so it
    relies on this record.
    """
    if not site.is_balanced or site.service_is_assumed or not cluster.purpose:
        return None
    # A redirection writes the record on its own host only. An earlier one may have failed on another member.
    has_redirected = goal.did(REDIRECT)
    for host in site.hosts_with(cluster.name):
        is_recorded = has_redirected and host == goal.host
        if site.nodes[host].is_redirecting and not is_recorded:
            return Step(NOTE_CLIENTS, host)
    return None if cluster.was_opened or has_redirected else Step(NOTE_CLIENTS, goal.host)


def _choose_next_generation(cluster: Cluster | None, site: Site) -> int:
    """Return the next generation number, allowing for a production cluster that is known only to the recovery."""
    return 1 + max(site.production().generation, cluster.replaces if cluster else 0)


def abort_recovery(goal: Goal, site: Site) -> Step | None:
    """Goal: the specified recovery and all rehearsals are wiped from reachable hosts, and no empty host is isolated.

    If the recovery was approved, the cluster that it replaced first becomes production again.
    """
    named = site.cluster_on(goal.host)
    if named and is_given_up(goal, named, site) and (step := _plan_undoing_approval(named, site)):
        return step
    for host in _sort_confirmed_last(list(site.nodes), goal.host):
        cluster = site.cluster_on(host)
        if cluster and is_given_up(goal, cluster, site):
            return Step(RESET, host, cluster=cluster.name)
        has_production_data = cluster is not None and bool(cluster.purpose or cluster.generation)
        if site.nodes[host].isolated and not has_production_data:
            return Step(LIFT_ISOLATION, host)
    return None


def _plan_undoing_approval(recovery: Cluster, site: Site) -> Step | None:
    """Return the step that reinstates the cluster that an approved recovery replaced, and updates the event log."""
    replaced = find_replaced_production(recovery, site)
    if not replaced or not recovery.generation:
        return None
    if site.is_production(replaced):
        return plan_member_record(replaced, site)
    return Step(ACCEPT, _find_running_host(replaced, site), generation=_choose_next_generation(replaced, site))


def _find_running_host(cluster: Cluster, site: Site) -> str:
    return next(host for host in site.hosts_with(cluster.name) if site.nodes[host].name in cluster.up)


def declare_production(goal: Goal, site: Site) -> Step | None:
    """Goal: the cluster on the host, which clients are using, is recorded as production."""
    cluster = site.cluster_on(goal.host)
    if not cluster or not site.is_production(cluster):
        return Step(ACCEPT, goal.host, generation=_choose_next_generation(cluster, site))
    if not cluster.has_quorum:
        return Step(AWAIT_QUORUM, cluster=cluster.name)
    # If an operator redirected clients manually, the isolation marker is still there.
    if judge_client_use(cluster, site) is ClientUse.YES and (step := plan_lifting_isolation(cluster, site)):
        return step
    may_be_behind_the_balancer = site.is_balanced and not site.served_elsewhere
    if not may_be_behind_the_balancer and not serves_clients(cluster, site) and not goal.did(ACCEPT):
        return Step(ACCEPT, goal.host, generation=_choose_next_generation(cluster, site))
    if cluster.generation and site.store and site.can_record and site.store.has_missed(cluster.name):
        return Step(ACCEPT, goal.host, generation=cluster.generation)
    if site.store and not store_knows_members(site):
        return Step(RECORD_MEMBERS, cluster=cluster.name)
    return plan_lifting_isolation(cluster, site)


def plan_status_check(goal: Goal, site: Site) -> Step | None:
    """Goal: clients use production. If they cannot, the operator is told which nodes to start."""
    if any_cluster_serves_clients(site):
        return None
    return Step(AWAIT_QUORUM, cluster=site.production().cluster)
