# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the notes and warnings that accompany a plan's steps and refusals. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.problems import Problem
from ..._common.summary_fields import Entry
from ..facts import recovery_config
from ..facts.goal_facts import find_move_sides, holds_last_writes
from ..facts.last_copies import has_nothing_new
from ..facts.site_facts import find_current_recovery, has_last_backup, lacks_last_backup, store_takes_backups
from ..plan_types import QUESTIONS, Goal, Plan, Refusal, Step, join_names
from ..rules import remedies
from ..rules.setup_rules import goes_without_backups, list_ways_to_enable_backups
from ..site import NO_MAJORITY, Site, Stage
from ..steps.host_steps import RESET
from ..steps.member_steps import JOIN, JOIN_AS_GUEST
from ..steps.recovery_steps import CHECK_KEYS, CREATE, RESTORE
from ..steps.service_steps import ENABLE_BACKUPS
from . import data_loss


def describe_silent_hosts(site: Site) -> list[str]:
    silent = sorted(site.silent.difference(site.inaccessible))
    return [f"No response from {', '.join(silent)}. Unreachable hosts will not be changed."] if silent else []


def _describe_missing_store(site: Site) -> str:
    """Return a warning that the store may hold newer backups. The summary reports unreachable hosts separately."""
    if site.store_access is None:
        return "The backup store may hold newer backups that this run cannot see."
    return f"The store {site.store_absence}. It may hold newer backups."


def list_site_notes(goal: Goal, site: Site) -> list[Entry]:
    """Return the notes that do not depend on a step."""
    notes: list[Entry] = [*describe_silent_hosts(site)]
    store_is_new = site.store_access is not None and site.store_access.kind == "new store"
    if site.store is None and goal.kind != "test_node" and not store_is_new:
        notes.append(_describe_missing_store(site))
    lacks_python = any(reason.code in ("NO_PARAMIKO", "STORE_NOT_READY") for reason in site.delivery_problems)
    if lacks_python and goal.traits.restores and not goal.done:
        notes.append("The store's Python environment is broken. It will be rebuilt before a backup is copied.")
    # Until the keys are checked, a rehearsal may still succeed with another scheduled backup.
    if goal.kind == "prepare" or (goal.kind == "rehearse" and goal.did(CHECK_KEYS)):
        notes += data_loss.describe_preparation_interval(site, goal.host)
    if goal.kind == "move" and not site.move:
        notes += _announce_missing_labels(goal, site)
    recovery = site.cluster_on(goal.host)
    if goal.traits.is_failover and recovery and recovery.stage is Stage.RESTORED:
        notes += data_loss.describe_restored_backup(goal, recovery, site)
        if not recovery.keys_proved and goal.did(CHECK_KEYS, since=(RESTORE,)):
            notes.append(f"The keys on {goal.host} are not verified, because the canary check failed.")
    return notes


def _announce_missing_labels(goal: Goal, site: Site) -> list[str]:
    """Return a note if the new nodes of a move need data centre labels, but will join an unlabelled cluster."""
    production = site.production_with_quorum()
    wants_labels = all(host in site.nodes and site.nodes[host].inventory.datacenter for host in goal.hosts)
    if not production or any(production.datacenters) or not wants_labels or not find_move_sides(goal, site).leaving:
        return []
    note = (
        "Production has no data centre labels, so the new nodes will not be labelled. To be READY after the move, you "
        "must run label_datacenters, which requires the vendor's steps in dsm_relabel_steps."
    )
    return [note]


def list_step_notes(goal: Goal, step: Step, site: Site) -> list[Entry]:
    """Return the notes for a step, given the state of the site before that step."""
    if step.kind is RESTORE:
        return list(data_loss.format_restore_notes(site, site.nodes[step.host], step.backup, goal.choice))
    if step.kind is CREATE:
        return [*recovery_config.list_config_notes(step.host, site), *_announce_early_redirection(goal, step, site)]
    if step.kind is RESET and holds_last_writes(step.host, goal, site) and not goal.accepts("WRITES_MISSING"):
        return _describe_missing_last_backup(step, site)
    if step.kind in (JOIN, JOIN_AS_GUEST):
        return [*list_join_notes([step])]
    return []


def _announce_early_redirection(goal: Goal, step: Step, site: Site) -> list[str]:
    """Return a note if DNS was changed before the restore. The check itself runs on the host."""
    is_led_there = site.nodes[step.host].name in site.service and not site.service_is_assumed
    if not is_led_there or not goal.traits.is_failover or goal.accepts("SERVICE_LEADS_HERE"):
        return []
    return [
        (
            f"The service name already points to {step.host}. The run will stop for confirmation before it creates a "
            "cluster."
        )
    ]


def list_join_notes(steps: t.Iterable[Step]) -> list[str]:
    """Return the approvals that an administrator must give while these steps run."""
    hosts = [step.host for step in steps if step.kind in (JOIN, JOIN_AS_GUEST)]
    return [f"With Secure Node Join, a system administrator must approve {host} during the join." for host in hosts]


def _describe_missing_last_backup(reset: Step, site: Site) -> list[Entry]:
    """Return a note if a former production cluster has no final backup.

    An outdated final backup is reported by the refusal instead.
    """
    former = site.cluster_on(reset.host)
    if former and has_last_backup(former, site):
        return []
    text = "The former production cluster has no final backup yet. Do not wipe its other nodes until you have taken one"
    return [remedies.SAVE_FORMER._replace(text=text)]


def choose_plan_warnings(goal: Goal, planned: Plan, site: Site) -> list[Entry | None]:
    """Return the plan's most important warnings. Some entries may be empty."""
    if two_clusters := _warn_of_living_production(goal, planned, site) or _warn_of_two_clusters(goal, site):
        return [two_clusters, _warn_of_waived_backups(goal, site)]
    if planned.refusals:
        return [_warn_of_unsaved_former(goal, site) or _warn_of_majority_move(goal, site)]
    return [_warn_of_no_backups(goal, site) or _warn_of_majority_move(goal, site)]


def announce_refusal(refusal: Refusal) -> str:
    """Return the warning for a run that will restore the backup, but will not admit clients."""
    return f"THIS RUN WILL RESTORE, THEN STOP WITH {refusal.code}: {refusal.message}."


#: The failures that are reported only after the first backup has been stored and read
AFTER_FIRST_BACKUP = ("LEDGER_ROLLED_BACK",)


def warn_before_first_backup(goal: Goal, planned: Plan) -> Entry:
    """Return the error to show if the run fails while enabling backups on a cluster that is serving clients."""
    is_next = bool(planned.steps) and planned.steps[0].kind is ENABLE_BACKUPS
    if goal.kind != "open" or not is_next or planned.refusals:
        return ""
    return Problem(
        "",
        f"CLIENTS ARE SERVED WITHOUT A BACKUP: they are using {goal.host}, but its first backup is not in the store.",
        [
            "if the backup destination is lost, change dsm_recovery_backup and dsm_recovery_sources",
            remedies.open_service(goal.host, "fix the failure, then finish the failover"),
        ],
    )


def warn_of_accepted_wipes(planned: Plan) -> list[str]:
    """Return a warning if overriding the plan's refusals would wipe hosts."""
    can_be_overridden = [one for one in planned.refusals if not one.is_hard and one.code not in QUESTIONS]
    against_wipes = [refusal for refusal in can_be_overridden if refusal.wipes]
    refused = [refusal.step.host for refusal in against_wipes if refusal.step]
    # A refusal that concerns a whole cluster is reported only for its first host.
    hosts = dict.fromkeys([*refused, *(step.host for step in planned.steps if step.kind is RESET)])
    return [f"If you override or confirm the errors, this run will wipe {', '.join(hosts)}."] if refused else []


def warn_of_secrets(goal: Goal, planned: Plan, site: Site) -> str:
    """Return a warning if a site without SGX is about to wipe nodes that may hold the only copy of some keys."""
    wiped = {step.host for step in planned.steps if step.kind is RESET}
    hosts: set[str] = set()
    for cluster in site.clusters.values():
        its_hosts = set(site.hosts_with(cluster.name))
        lives_on = cluster == site.production_with_quorum() and (goal.kind == "move" or bool(its_hosts - wiped))
        if not lives_on and not has_nothing_new(cluster, site):
            hosts |= its_hosts & wiped
    if not hosts:
        return ""
    return (
        f"The saved database copy from {join_names(hosts)} can only be decrypted with its cluster's Kubernetes "
        "secrets, which the wipe will delete. If the secrets have changed since you last saved them, save them again "
        "first (see docs/options/without-sgx.md)."
    )


def _warn_of_living_production(goal: Goal, planned: Plan, site: Site) -> str:
    """Return a warning if a failover is starting while production still responds."""
    cluster = site.cluster_on(goal.host)
    if not goal.traits.is_failover or (cluster and site.is_production(cluster)):
        return ""
    production = site.production()
    members = (production.members - site.nodes_without(production.cluster)) | site.listed_as_production
    danger = (
        "A failover creates a second cluster with the same keys. Nodes that are merely down will rejoin when they "
        "reboot."
    )
    responding = ", ".join(sorted(site.api_responds & members))
    living = site.production_cluster()
    if responding and living and living.state == NO_MAJORITY:
        return f"PRODUCTION CAN COME BACK: {responding} responded, but without a majority. {danger}"
    are_hosts_in_refusal = any(refusal.code == "NOT_FENCED" for refusal in planned.refusals)
    if responding and are_hosts_in_refusal:
        return f"PRODUCTION IS ALIVE. {danger}"
    if responding:
        return f"PRODUCTION IS ALIVE: {responding} responded. {danger}"
    if site.service_answers and not cluster:
        return f"PRODUCTION MAY BE ALIVE: the service name responded. {danger}"
    return ""


def _warn_of_two_clusters(goal: Goal, site: Site) -> Entry:
    """Return a warning if nodes are being added to a restored cluster while production still accepts writes."""
    recovery = find_current_recovery(site) if goal.kind == "expand" else None
    if not recovery or recovery.stage is not Stage.RESTORED or not site.production_with_quorum():
        return ""
    # The operator chose this backup to discard later writes, for example after data corruption.
    if recovery.backup_was_chosen and not recovery.is_old:
        return ""
    return Problem(
        "",
        "TWO CLUSTERS RUN: production is operational, and the restored cluster is missing everything that clients "
        "have written to production since the backup.",
        remedies.check_status("before you power off production, check which cluster clients are using"),
    )


def _warn_of_majority_move(goal: Goal, site: Site) -> Entry:
    """Return a warning if production has a single node, which cannot keep the majority during a move's first stage."""
    members = find_move_sides(goal, site)
    if len(members.leaving) != 1 or members.staying or goal.done:
        return ""
    return Problem(
        "",
        f"THE MAJORITY MOVES AT ONCE: {min(members.leaving)} is the only production node. After the first join, "
        "losing the other site will stop production.",
        remedies.EXPAND._replace(text="add nodes at the current site first"),
    )


def _warn_of_unsaved_former(goal: Goal, site: Site) -> Entry:
    """Return a warning if fixing a refusal may involve reinstalling, and thus wiping, a host with unsaved data."""
    named = dict.fromkeys((goal.host, *goal.hosts))
    hosts = [host for host in named if holds_last_writes(host, goal, site) and _was_never_saved(host, site)]
    if not hosts:
        return ""
    save = remedies.SAVE_FORMER._replace(text=f"take its final backup before you reinstall {', '.join(hosts)}")
    return Problem("", "SAVE THE FORMER PRODUCTION FIRST: its latest client writes exist only on its hosts.", save)


def _was_never_saved(host: str, site: Site) -> bool:
    cluster = site.cluster_on(host)
    return cluster is not None and lacks_last_backup(cluster, site)


def _warn_of_no_backups(goal: Goal, site: Site) -> Entry:
    """Return a warning if clients are redirected to a cluster whose backups will not reach the store."""
    cluster = site.cluster_on(goal.host)
    if goal.kind != "open" or (cluster and cluster.makes_backups):
        return ""
    is_preview_of_new_cluster = goal.only_checks and cluster is None
    if is_preview_of_new_cluster and not goal.accepted_by_person:
        return "Backups will be enabled only if an operator approves the restored cluster with dsm_accepted_by."
    if not goal.accepted_by_person:
        message = f"NO BACKUPS ARE MADE: the cluster on {goal.host} has not been approved as production."
        return Problem("", message, remedies.open_service(goal.host, "approve it"))
    if store_takes_backups(site) or goes_without_backups(goal, site):
        return _warn_of_waived_backups(goal, site)
    message = f"NO BACKUP IS STORED: the store cannot save the first backup of {goal.host} or record this failover."
    finish = remedies.open_service(goal.host, "when the store is available again, finish the failover")
    return Problem("", message, finish)


def _warn_of_waived_backups(goal: Goal, site: Site) -> Entry:
    """Return a warning if the operator has overridden unusable backup settings for the restored cluster."""
    if goal.kind != "open" or not goes_without_backups(goal, site):
        return ""
    message = f"NO BACKUPS ARE MADE: client writes on {goal.host} will not be backed up."
    return Problem("", message, list_ways_to_enable_backups(goal.host, site))
