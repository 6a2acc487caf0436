# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Describes a restore for the event log and for the notes on its node. No side effects."""

from __future__ import annotations

import typing as t

from ..client_gate import list_newer_backups
from ..notes import data_loss
from ..observe.host_reports import read_restore_journal
from ..observe.observed_backups import index_backup_digests
from ..plan_types import Step
from ..site import REHEARSAL, Backup, Cluster
from ..steps.recovery_steps import CHECK_KEYS
from .run_facts import ObservedRun

Data = dict[str, t.Any]


def find_step_backup(run: ObservedRun, step: Step) -> Backup | None:
    """Return the backup that a step restores, or that its host's cluster was restored from."""
    cluster = run.site.cluster_on(step.host)
    return run.site.find_numbered_backup(step.backup) or run.site.find_backup_with(cluster.restored if cluster else "")


def find_catalogue_entry(run: ObservedRun, step: Step) -> Data:
    """Return the store's description of a step's backup, or {} if the backup is unknown."""
    backup = find_step_backup(run, step)
    return _choose_catalogue_entry(run, step.host, backup) if backup else {}


def _choose_catalogue_entry(run: ObservedRun, host: str, backup: Backup) -> Data:
    """Return the copy of a backup to use. If there are several, an interrupted restore resumes with the same one."""
    if backup.staged_on:
        return dict(read_staged_note(run, backup.staged_on)["copy"])
    catalogue = run.reports["backup_info"][run.given.store]["backups"]
    cluster = run.site.cluster_on(host)
    begun = str(read_restore_journal(run.report(host)).get("candidate") or "")
    goes_on = bool(cluster and cluster.restoring) and index_backup_digests(catalogue).get(begun) == backup.content
    entry = {entry["id"]: entry for entry in catalogue}[begun if goes_on else backup.name]
    names = ("id", "version", "snapshot_started", "sealed_for", "verified", "cluster_id")
    return {name: entry.get(name) for name in names}


def read_staged_note(run: ObservedRun, host: str) -> Data:
    """Return the record that ``copy_backup.yml`` wrote on a host, or {}."""
    return dict(run.report(host).get("staged") or {})


def describe_restore(run: ObservedRun, step: Step) -> Data:
    """Return what the events of a restore and of its key check have in common."""
    cluster = run.site.cluster_on(step.host)
    backup = find_step_backup(run, step)
    content = cluster.restored if cluster else ""
    return {
        "backup": backup.name if backup else content,
        "fingerprint": cluster.name if cluster else "",
        "drill": cluster is not None and cluster.purpose == REHEARSAL,
        "addresses": [run.address(step.host)],
    }


def describe_restore_with_loss(run: ObservedRun, step: Step) -> Data:
    """Return the data of a ``restored`` event. The loss is omitted if this store does not have the backup."""
    backup = find_step_backup(run, step)
    node = run.site.nodes[step.host]
    loss = data_loss.build_loss_record(run.site, node, backup, run.goal.choice) if backup else {}
    return {**describe_restore(run, step), **loss}


def build_restore_notes(run: ObservedRun, step: Step) -> Data:
    """Return the record that is kept on the node, which lets a recovery continue without the store."""
    cluster = run.site.cluster_on(step.host)
    return {"restore-note.json": _build_restore_note(run, step, cluster) if cluster else {}}


def _build_restore_note(run: ObservedRun, step: Step, cluster: Cluster) -> Data:
    return {
        "fingerprint": cluster.name,
        **_build_choice_note(run, step, cluster),
        "proved": step.kind is CHECK_KEYS,
        "replaces": cluster.replaces or run.site.production().generation,
    }


def _build_choice_note(run: ObservedRun, step: Step, cluster: Cluster) -> Data:
    """Return how the backup was chosen and what was known at the time. A resumed run keeps the existing record."""
    choice = run.goal.choice
    backup = run.site.find_numbered_backup(step.backup)
    if not backup or (cluster.restoring and not choice.is_given):
        journal = read_restore_journal(run.report(cluster.restored_on))
        return {
            "chosen": cluster.backup_was_chosen,
            "before": journal.get("before"),
            "newest_known": journal.get("newest_known"),
        }
    newer = list_newer_backups(cluster._replace(restored=backup.content), run.site)
    return {
        "chosen": bool(choice.before_time) or choice.content == backup.content,
        "before": choice.before_time,
        "newest_known": max((other.taken.latest for other in newer if other.taken), default=None),
    }
