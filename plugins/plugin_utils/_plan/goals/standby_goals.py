# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Goals for a DR node while production is running: preparation, rehearsal and testing. No side effects."""

from __future__ import annotations

from ....module_utils._cluster.parsers import versions
from ..facts.backup_choice import find_golden_backup, find_golden_only_evidence
from ..facts.new_members import is_half_joined, list_starting_members
from ..facts.site_facts import store_knows_members
from ..plan_types import Goal, Step
from ..site import REHEARSAL, Backup, Cluster, Node, Site, Stage
from ..steps.host_steps import INSPECT, LIFT_ISOLATION, RESET
from ..steps.member_steps import AWAIT_PODS, JOIN_AS_GUEST, REMOVE
from ..steps.recovery_steps import CREATE
from ..steps.store_steps import BACK_UP, RECORD_MEMBERS, VERIFY
from .common import plan_cluster_creation, plan_config_copy, plan_current_recovery_config
from .restore_sequence import plan_backup_verification, plan_restore_step
from .store_goals import ship_backups


def prepare_dr_node(goal: Goal, site: Site) -> Step | None:
    """Goal: the host is empty, and the store has a golden backup for it (one taken while it was a production member).

    Only a golden backup is certain to decrypt on the host. The host therefore joins as a guest, a backup is taken, and
    the host leaves again.
    """
    node = site.nodes[goal.host]
    production = site.production_cluster()
    backup = (
        None
        if explain_needed_preparation(goal, site)
        else find_golden_backup(site.backups, node, site.production().cluster)
    )

    if production and _is_arriving_as_a_guest(node, production):
        return Step(JOIN_AS_GUEST, goal.host, cluster=production.name)
    if production and _is_a_guest(node, production):
        return _plan_guest_step(goal, production, backup, site)
    if step := _plan_node_clean_up(goal, site):
        return step
    if production and production.lists_wiped(node):
        return Step(REMOVE, node=node.name, cluster=production.name)
    # Do this before the join, so that a refusal does not leave a guest in production.
    if step := plan_current_recovery_config(goal, site, anew=not backup):
        return plan_config_copy(goal.host, site) or step

    if backup and backup.verified:
        return plan_config_copy(goal.host, site)
    if backup:
        return Step(VERIFY, backup=backup.number)
    if production and not store_knows_members(site):
        return Step(RECORD_MEMBERS, cluster=production.name)
    return Step(JOIN_AS_GUEST, goal.host, cluster=site.production().cluster)


def _is_arriving_as_a_guest(node: Node, production: Cluster) -> bool:
    return production.is_joined_by(node) and node.name not in production.permanent_members


def _is_a_guest(node: Node, production: Cluster) -> bool:
    return node.cluster == production.name and node.name in production.guests


def _plan_guest_step(goal: Goal, production: Cluster, backup: Backup | None, site: Site) -> Step | None:
    """Return a guest's next step: take, ship and verify its golden backup, then remove the guest."""
    node = site.nodes[goal.host]
    # A guest that stays down cannot get a golden backup. After a failed join, it may have no copy of the master key.
    is_given_up = node.name in goal.dead_nodes - production.working
    if is_given_up or is_half_joined(node, production) or (backup and backup.verified):
        return Step(REMOVE, node=node.name, cluster=production.name)
    if backup:
        return Step(VERIFY, backup=backup.number)
    if find_golden_backup(site.unshipped or (), node, production.name):
        return ship_backups(goal, site)
    if starting := list_starting_members(goal, production, site):
        return Step(AWAIT_PODS, nodes=starting, cluster=production.name)
    return Step(BACK_UP, cluster=production.name)


def explain_needed_preparation(goal: Goal, site: Site) -> str:
    """Return the reason why a host must join production in order to decrypt future backups, or "" if there is none."""
    node = site.nodes[goal.host]
    production = site.production_cluster()
    backup = find_golden_backup(site.backups, node, site.production().cluster)
    if not backup and find_golden_only_evidence(site, node):
        return f"{goal.host} failed to decrypt a backup taken after it last joined production"
    if not backup:
        return f"no usable backup was taken while {goal.host} was a member with its current hardware and DSM version"
    if backup.number <= goal.prepared_after:
        return "it was requested"
    if backup.is_old and not goal.prepared_after and find_golden_only_evidence(site, node):
        return f"{goal.host} last joined production too long ago and cannot decrypt later backups"
    if not production:
        return ""
    if production.has_quorum and versions.releases_differ(backup.release or node.release, production.release):
        return f"production has been upgraded to DSM {production.release} since the node last joined"
    if backup.key_rotations < production.key_rotations:
        return "the master key has been rotated since the node last joined"
    return ""


def rehearse_restore(goal: Goal, site: Site) -> Step | None:
    """Goal: this run has decrypted the newest backup on the host and then wiped it, unless the cluster is to be kept.

    Anything left by an earlier run is wiped first, because resuming would measure only part of the recovery time.
    """
    if goal.rehearsal_ended:
        return None if goal.keep_cluster else _plan_node_clean_up(goal, site)
    cluster = site.cluster_on(goal.host)
    if not cluster:
        return (
            plan_backup_verification(goal, REHEARSAL, site)
            or plan_current_recovery_config(goal, site, anew=True)
            or plan_cluster_creation(goal, REHEARSAL, site)
        )
    is_of_this_run = cluster.stage is Stage.REHEARSAL and cluster.is_own and goal.did(CREATE)
    if is_of_this_run and not cluster.keys_proved:
        return plan_restore_step(goal, cluster, site)
    return Step(RESET, goal.host, cluster=cluster.name)


def try_dr_node(goal: Goal, site: Site) -> Step | None:
    """Goal: this run has created a cluster on the isolated host, and has inspected the host before and after a wipe.

    This exercises the vendor's commands on the empty DR node before they are used in production. The cluster counts as
    a rehearsal without a restore, so an interrupted test is cleaned up like an interrupted rehearsal.
    """
    node = site.nodes[goal.host]
    has_ended = goal.rehearsal_ended or goal.did(INSPECT)
    if has_ended:
        was_just_wiped = not node.cluster and goal.did(INSPECT) and goal.did(RESET, since=(INSPECT,))
        return Step(INSPECT, goal.host) if was_just_wiped else _plan_node_clean_up(goal, site)
    if not node.cluster:
        return (
            plan_config_copy(goal.host, site)
            or plan_current_recovery_config(goal, site, anew=True)
            or plan_cluster_creation(goal, REHEARSAL, site)
        )
    if goal.did(CREATE) and site.clusters[node.cluster].is_own:
        return Step(INSPECT, goal.host, cluster=node.cluster)
    return Step(RESET, goal.host, cluster=node.cluster)


def _plan_node_clean_up(goal: Goal, site: Site) -> Step | None:
    """Return the step that wipes the host or, once it is empty, removes its network isolation."""
    node = site.nodes[goal.host]
    if node.cluster:
        return Step(RESET, goal.host, cluster=node.cluster)
    return Step(LIFT_ISOLATION, goal.host) if node.isolated else None
