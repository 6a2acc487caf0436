# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks the tasks that protect production again after a failover or a move. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.output.playbook_commands import build_command
from ....module_utils._base.problems import Fix, Way
from ....module_utils._base.severity import Severity
from ....module_utils._cluster.quorum import ENOUGH
from ..._plan.facts.site_facts import lacks_last_backup
from ..._plan.next_steps.work import Kind
from ..._plan.site import RECOVERY
from ..findings import Assurance, Evidence, Fact, Facts, Finding, adopt_problem
from ..readiness_input import ReadinessInput
from .backups import STOPPED_BACKUPS, explain_missing_backups
from .dr_nodes import check_recovery
from .production import check_recovery_kit
from .rehearsals import build_rehearsal_way
from .stores import check_store_location


def list_follow_ups(known: ReadinessInput) -> list[Fact]:
    """Return the completed and outstanding tasks. Only a production cluster with a quorum can be checked."""
    if not known.members or not known.changed_at:
        return []
    return [fact for check in _FOLLOW_UPS for fact in check(known)]


def _build_task(
    known: ReadinessInput, code: str, severity: Severity, message: str, ways: Fix, **links: t.Any
) -> Finding:
    """Return a task that has been outstanding since production changed."""
    return Finding(code, severity, message, ways, evidence=Evidence(since=known.changed_at), **links)


def check_final_backup(known: ReadinessInput) -> Facts:
    site = known.site
    former = [one for one in site.clusters.values() if one.has_quorum and lacks_last_backup(one, site)] if site else []
    if hosts := ", ".join(sorted(name for cluster in former for name in cluster.up)):
        yield _build_task(
            known,
            "LAST_BACKUP",
            Severity.KEYS_AT_RISK,
            f"the former production cluster has no final backup: its latest writes exist only on {hosts}",
            Way("save the old cluster's keys", build_command("save_former_production")),
            same_as=known.find_site_problem(Kind.UNSAVED_CLUSTER),
            # Only ``abort_recovery`` knows where a restored cluster delivers. It takes the final backup itself.
            resolved_by=known.find_site_problem(Kind.LEFTOVER_RECOVERY),
        )


def check_size(known: ReadinessInput) -> Facts:
    if len(known.members) < ENOUGH:
        message = f"production has {len(known.members)} of {ENOUGH} nodes: one failure will stop it"
        expand = Way("add nodes", build_command("expand_cluster"))
        same = known.find_site_problem(Kind.TOO_FEW_NODES)
        yield _build_task(known, "TOO_FEW_NODES", Severity.TOO_FEW_NODES, message, expand, same_as=same)


def check_inventory(known: ReadinessInput) -> Facts:
    if not known.is_inventory_outdated:
        # Until a move has finished, its members are not compared with the inventory.
        if not (known.site and known.site.move):
            yield Assurance("INVENTORY", "the inventory lists the production nodes")
        return
    yield _build_task(
        known,
        "INVENTORY",
        Severity.NO_DR_NODE,  # ``prepare_dr_node`` is refused until it has been updated.
        f"the inventory is outdated: dsm_nodes must list {', '.join(known.members)}",
        Way("update the groups manually or, if 'discover' generated the inventory, run", build_command("discover")),
        same_as=known.find_site_problem(Kind.OUTDATED_INVENTORY),
        resolved_by=known.find_site_problem(Kind.TOO_FEW_NODES),
    )


def _delivers_as_the_recovery(known: ReadinessInput) -> bool:
    """Return whether production has failed back while the inventory still has the failover's backup destination."""
    record = known.event_log.generation(known.event_log.production)
    is_shared = any(problem.code == "DIRECTORY_REUSED" for problem in known.inventory.destination_problems)
    return bool(record.get("backup") and record.get("moved_at")) and is_shared


def check_destination(known: ReadinessInput) -> Facts:
    production = known.site.production_cluster() if known.site else None
    ways: Fix
    if _delivers_as_the_recovery(known):
        message = "production has moved, but dsm_backup still points to the failover destination"
        ways = Way("restore the home site's backup destination in the inventory", build_command("discover"))
    elif any(member.has_backup_settings for member in known.members.values()):
        yield Assurance("BACKUP_DESTINATION", "the backup destination is set for these nodes")
        return
    elif production and production.purpose == RECOVERY and not production.makes_backups:
        message = "production is not making backups"
        ways = explain_missing_backups(known).ways
    else:
        message = "the backup destination was not set for these nodes: DSM still delivers to the previous one"
        ways = Way("check dsm_backup, then configure production's backups", build_command("configure_backup"))
    disabled = known.find_site_problem(Kind.BACKUPS_DISABLED, Kind.UNFINISHED_FAILOVER)
    yield _build_task(known, "BACKUP_DESTINATION", Severity.NO_BACKUPS, message, ways, resolved_by=disabled)


def check_shipping(known: ReadinessInput) -> Facts:
    log = known.event_log
    shipped = (backup for backup in log.backups.values() if backup["verdict"] == "ok")
    own = (backup for backup in shipped if backup.get("fingerprint") == log.production)
    if any(backup["recorded_at"] >= known.changed_at for backup in own):
        yield Assurance("SHIPPING", "production's backups are reaching the store")
        return
    yield _build_task(
        known,
        "SHIPPING",
        Severity.NO_BACKUPS,
        "no backup has reached the store since production changed",
        Way("take and ship a backup", build_command("ship_backups", dsm_backup_now="true")),
        same_as=known.find_site_problem(Kind.BACKUPS_MISSING),
        resolved_by=known.find_site_problem(*STOPPED_BACKUPS),
    )


def check_watchers(known: ReadinessInput) -> Facts:
    for host, watcher in known.watchers.items():
        if set(watcher.nodes) == set(known.members):
            yield Assurance("WATCHER", f"the watcher on {host} monitors the production nodes")
        else:
            watched = ", ".join(watcher.nodes)
            message = f"the watcher on {host} monitors {watched} instead of the current production nodes"
            yield _build_task(
                known, "WATCHER", Severity.CHORE, message, Way("update the watcher", build_command("quorum_watch"))
            )


def check_labels(known: ReadinessInput) -> Facts:
    """Check the nodes' data centre labels. Missing labels matter only if the inventory defines data centres."""
    if all(member.label for member in known.members.values()):
        yield Assurance("LABELS", "the nodes have the data centre labels that read-only mode needs")
    elif all(member.datacenter for member in known.members.values()):
        message = "the nodes lack data centre labels: read-only mode will not work if quorum is lost"
        relabel = (
            "set dsm_relabel_steps to the vendor's commands for moving a database to another data centre "
            "(docs/options/read-only-mode.md has the format), then label the nodes"
        )
        yield _build_task(known, "LABELS", Severity.CHORE, message, Way(relabel, build_command("label_datacenters")))


def check_dr_node(known: ReadinessInput) -> Facts:
    if known.prepared:
        yield Assurance("DR_NODE", f"{known.prepared.host.name} can take over")
    yield from check_recovery(known)


def check_next_destination(known: ReadinessInput) -> Facts:
    """Report the problems with the next restored cluster's backup destination."""
    # Until the inventory has followed production, its variables are about the recovery that has happened.
    is_behind = known.changed_at and (known.is_inventory_outdated or _delivers_as_the_recovery(known))
    if is_behind or not known.members:
        return
    for problem in known.inventory.destination_problems:
        yield adopt_problem(problem, Severity.NO_MARGIN, "dsm_recovery_backup")
    for path in known.missing_directories:
        message = f"the store has no delivery directory for a restored cluster: {path}"
        fix = f"create {path} on the store for the account specified in dsm_recovery_backup"
        yield Finding("SOURCE_UNREADABLE", Severity.NO_MARGIN, message, fix, subject="dsm_recovery_sources")


def check_rehearsal(known: ReadinessInput) -> Facts:
    # The record of a real recovery has another ID.
    rehearsals = (drill for drill in known.drills if str(drill["id"]).startswith("drill"))
    if any(drill.get("result") == "passed" and str(drill["began"]) >= known.changed_at for drill in rehearsals):
        yield Assurance("REHEARSAL", "a rehearsal has passed since production changed")
        return
    message = "no rehearsal has passed since production changed"
    running = known.find_site_problem(Kind.RUNNING_REHEARSAL)
    yield _build_task(known, "REHEARSAL", Severity.CHORE, message, build_rehearsal_way(known), resolved_by=running)


#: The checks that apply even if production has never changed
CHECKS = (check_next_destination,)
_FOLLOW_UPS = (
    check_final_backup,
    check_size,
    check_inventory,
    check_destination,
    check_shipping,
    check_watchers,
    check_labels,
    check_dr_node,
    check_store_location,
    check_next_destination,
    check_recovery_kit,
    check_rehearsal,
)
