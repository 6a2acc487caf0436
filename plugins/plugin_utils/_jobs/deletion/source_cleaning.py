# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Decides whether shipped backups may be deleted from the delivery hosts, and keeps track of the deletion."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, replace

from ....module_utils._base.problems import Problem, Problems
from ....module_utils._ship.source_cleanup import build_cleanup_summary
from ..._action import call_registry
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._plan.observe.host_reports import Result
from ..._settings import run_state

_HOUR = 3600


@dataclass(frozen=True)
class CleaningOptions:
    sources: t.Sequence[Result] = ()
    store: str = ""


@dataclass(frozen=True)
class OutcomeOptions:
    results: t.Sequence[Result] = ()
    has_deleted: bool = False


@dataclass(frozen=True)
class ProofOptions:
    verdicts: t.Sequence[Result] = ()


@dataclass(frozen=True)
class Cleaning:
    """One call of the role. The results of ``source_clean`` lack their arguments and diffs, which list every file."""

    store: str = ""
    #: The lines about sources at which nothing can be deleted
    untouched: t.Sequence[str] = ()
    planned: t.Sequence[Result] = ()
    done: t.Sequence[Result] = ()


def plan_cleaning(task: JobTask, options: CleaningOptions) -> JobResult:
    """Return the directories to clean, and the reasons for the preflight checks."""
    found = build_cleanup_summary(options.sources, options.store)
    run_state.write_record(Cleaning(options.store, found["stays"]), task.host)
    reasons = check_cleaning(
        options.sources,
        task.groups["all"],
        task.seconds("dsm_source_clean_older_than"),
        task.setting("dsm_source_clean_keep"),
    )
    return JobResult({"places": found["places"], "reasons": [reason.as_dict() for reason in reasons]})


def check_cleaning(sources: t.Sequence[Result], hosts: t.Container[str], older_than: float, keep: int) -> list[Problem]:
    """Return the reasons why nothing may be deleted.

    :param hosts: the hosts that Ansible can log in to
    """
    found = Problems()
    if older_than < _HOUR:
        too_young = (
            f"backups younger than an hour cannot be deleted (the configured minimum age is {older_than} seconds)"
        )
        found.add(
            "CLEAN_NOT_ALLOWED",
            too_young if int(older_than) else "deleting backups from the delivery hosts is not enabled",
            "set dsm_source_clean_older_than to at least 1h, for example 7d, if only the store should keep older "
            "backups",
        )
    if keep < 1:
        found.add(
            "KEEP_NOTHING",
            f"dsm_source_clean_keep is {keep}, so all backups could be deleted",
            "set dsm_source_clean_keep to at least 1 (2 is recommended)",
        )
    if not sources:
        found.add(
            "SOURCE_MISSING",
            "no delivery host is configured",
            "add the host to the group dsm_backup_sources and set dsm_backup_source for it (see examples/inventory)",
        )
    unnamed = [source["address"] for source in sources if "address" in source and "name" not in source]
    unknown = [source["name"] for source in sources if "name" in source and source["name"] not in hosts]
    if unnamed or unknown:
        found.add(
            "SOURCE_NOT_MANAGED",
            f"{', '.join([*unnamed, *unknown])} is not in the inventory, and the store's SSH key has read-only access "
            "to it",
            "add the host to the inventory and to dsm_backup_source, or remove it from the sources and delete backups "
            "there manually",
        )
    return found


def note_outcome(task: JobTask, options: OutcomeOptions) -> JobResult:
    """Add the results of a loop over the places, and return the state of the whole cleaning."""
    cleaning = run_state.read_record(Cleaning, task.host)
    outcomes = [{name: result.get(name) for name in ("removed", "stays", "batches")} for result in options.results]
    if options.has_deleted:
        cleaning = replace(cleaning, done=[*cleaning.done, *outcomes])
    else:
        cleaning = replace(cleaning, planned=[*cleaning.planned, *outcomes])
    run_state.write_record(cleaning, task.host)

    planned = build_cleanup_summary((), cleaning.store, cleaning.planned)
    done = build_cleanup_summary((), cleaning.store, cleaning.done)
    kept = [*cleaning.untouched, *planned["stays"]]
    going = planned["removed"]
    deletion = f"verify on {cleaning.store} -> delete from the delivery hosts: {', '.join(going)}"
    # The comparison runs in check mode even if the role call does not.
    removed = going if call_registry.read_call(task.host).is_preview else done["removed"]
    result = f"Deleted these backups from the delivery hosts: {', '.join(removed)}"
    return JobResult(
        {
            "batches": planned["batches"],
            "going": going,
            "plan": [deletion if going else "nothing to delete", *kept],
            "removed": removed,
            "result": result if removed else "No backups were deleted from the delivery hosts.",
            "kept": [*kept, *done["stays"]],
        }
    )


def require_proof(task: JobTask, options: ProofOptions) -> JobResult:
    """Return the batches to delete. The verification may not have been allowed to fail, so its verdicts decide."""
    cleaning = run_state.read_record(Cleaning, task.host)
    planned = build_cleanup_summary((), cleaning.store, cleaning.planned)
    verified = {one["id"] for one in options.verdicts if one["verdict"] == "ok" and not one["partial"]}
    going = planned["removed"]
    if unproved := [backup for backup in going if backup not in verified]:
        reasons = Problems.of(
            "NOT_PROVED",
            f"{', '.join(unproved)} could not be fully verified on {cleaning.store}. Nothing was deleted.",
            "check the verification results above, and do not set backup_verify role variables on the command line",
        )
        return JobResult(refusals=reasons)
    proved = verified.intersection(going)
    batches = [[backup for backup in batch if backup in proved] for batch in planned["batches"]]
    return JobResult({"batches": [batch for batch in batches if batch]})
