# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the summary fields that describe a whole site, for the status and for the end of a job. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ...module_utils._base.output.playbook_commands import build_command
from ...module_utils._base.problems import Problem, Way
from .._common.summary_fields import BAD, Entry, SummaryFields, serialise_entries
from .._plan.next_steps.inventory_needs import depends_on_groups
from .._plan.next_steps.plan_steps import CHECK_READINESS
from .._plan.next_steps.site_state import SiteState
from .._plan.next_steps.work import Kind, Work, is_emergency, list_cautions, list_next_ways, select_next_work
from .._plan.observe.host_reports import Result

#: These emergencies are decisions in progress rather than faults.
_IN_PROGRESS = (Kind.URGENT, Kind.OPEN_RECOVERY, Kind.BEGUN_RECOVERY, Kind.LEFTOVER_RECOVERY)
#: After a failed run, these gaps would distract from the failure.
_LASTING_GAPS = (
    Kind.BACKUPS_DISABLED,
    Kind.BACKUPS_MISSING,
    Kind.NO_DR_NODE,
    Kind.OUTDATED_INVENTORY,
    Kind.STORE_UNUSABLE,
    Kind.TOO_FEW_NODES,
)
#: A goal -> the work that a rerun of its playbook would finish
_OWN_WORK = {
    "abort": (Kind.LEFTOVER_RECOVERY, Kind.LEFTOVER_REHEARSAL, Kind.LEFTOVER_ISOLATION, Kind.OPEN_RECOVERY),
    "back_out": (Kind.UNFINISHED_PREPARATION,),
    "fail_over": (Kind.BEGUN_RECOVERY, Kind.OPEN_RECOVERY, Kind.OUTAGE),
    "move": (Kind.UNFINISHED_MOVE, Kind.UNSAVED_CLUSTER, Kind.REPLACED_CLUSTER),
    "open": (Kind.BEGUN_RECOVERY, Kind.OPEN_RECOVERY, Kind.OUTAGE, Kind.UNFINISHED_FAILOVER),
    "prepare": (Kind.UNFINISHED_PREPARATION,),
    "replace": (Kind.UNFINISHED_REPLACEMENT, Kind.EMPTIED_MEMBER, Kind.REMOVED_MEMBER, Kind.MEMBER_DOWN),
    "save_former": (Kind.UNSAVED_CLUSTER,),
}


class RecordedProduction(t.TypedDict):
    """The findings of :mod:`production_hosts`, before any node was queried."""

    hosts: list[str]
    compared: list[str]  # sentences about an outdated inventory or an unreadable event log


def read_site_state(planned: Result) -> SiteState | None:
    """Return the site state from a status plan's result, or None if the plan could not identify production."""
    state = t.cast("SiteState | None", planned.get("state"))
    return state if state and state["is_certain"] else None


def read_standing(planned: Result) -> SummaryFields:
    """Return the fields of a status plan that say which cluster serves clients."""
    return SummaryFields.from_result((planned.get("state") or {}).get("standing") or {})


def build_work_fields(reported: t.Iterable[Problem], selected: t.Sequence[Problem]) -> SummaryFields:
    """Return the messages of the ``reported`` problems, and the cautions and steps of the ``selected`` problems."""
    errors: list[Entry] = []
    warnings: list[Entry] = []
    for problem in reported:
        is_error = is_emergency(problem) and problem.code not in _IN_PROGRESS
        if problem.message:
            (errors if is_error else warnings).append(
                Problem(problem.code, problem.message, subject=problem.subject, severity=problem.severity)
            )
    warnings += list_cautions(selected)
    return SummaryFields().extended(SummaryFields(error=errors, warning=warnings, next=list_next_ways(selected)))


def build_site_status(recorded: RecordedProduction, planned: Result) -> dict[str, t.Any]:
    """Return the site information that ``cluster_status`` and ``recover_nodes`` have before their health checks.

    :param planned: the result of a status plan
    :returns: production's ``members``; the ``hosts`` to check; the ``fields`` to show at once; the open ``work`` and
        its ``next`` steps
    """
    state = read_site_state(planned)
    fields = read_standing(planned)
    if not state:
        fields = fields.extended(SummaryFields(warning=recorded["compared"]))
        hosts = recorded["hosts"]
        known = {"members": hosts, "hosts": hosts, "work": [], "next": []}
        return {**known, "fields": fields.as_result()}

    items = [Work.from_dict(work) for work in state["work"]]
    of_work = build_work_fields(items, select_next_work(items))
    members = state["members"] or recorded["hosts"]
    fields = fields.extended(
        SummaryFields(clients=[state["no_failover"]], warning=state["warnings"], note=state["notes"])
    )
    hosts = [] if state["is_wiped"] else members
    if state["is_wiped"]:
        result = "DOWN. Production was wiped to make room for a new recovery."
        fields = fields.extended(SummaryFields([result], severity=BAD))
    if not hosts:
        fields = fields.extended(of_work)
    return {
        "members": members,
        "hosts": hosts,
        "work": state["work"],
        "next": serialise_entries(of_work.next),
        "fields": fields.as_result(),
    }


def _adapt_to_new_inventory(work: Work) -> Work:
    """Remove a work item's steps that applied only to the inventory that this run has replaced."""
    if not depends_on_groups(work):
        return replace(work, ways=tuple(way.without_inventory_steps() for way in work.ways))
    look_again = Way(command=build_command("cluster_status"), text="check the status for the remaining steps")
    return replace(work, ways=(look_again,))


def build_site_outlook(
    recorded: RecordedProduction | None,
    planned: Result,
    failed_goal: str = "",
    wrote_inventory: bool = False,
    needs_step: bool = False,
) -> dict[str, t.Any]:
    """Return the ``__dsm_outlook`` fact, which is shown at the end of the summary of a job or a failed run.

    :param recorded: the recorded production; empty if the run has changed the site since it read the event log
    :param failed_goal: the run's goal if the run failed. Its summary already offers the rerun.
    :param wrote_inventory: whether the run has updated the inventory. The run itself still sees the old inventory.
    :param needs_step: whether the summary should end with a step even if there is no outstanding work
    """
    state = read_site_state(planned)
    fields = read_standing(planned)
    if not state:
        warnings = recorded["compared"] if recorded else []
        return {"fields": fields.extended(SummaryFields(warning=warnings)).as_result(), "awaits_backup": False}

    items = [Work.from_dict(work) for work in state["work"]]
    if wrote_inventory:
        items = [_adapt_to_new_inventory(work) for work in items if work.code != Kind.OUTDATED_INVENTORY]
    if failed_goal:
        omitted = (*_LASTING_GAPS, *_OWN_WORK.get(failed_goal, ()))
        items = [work for work in items if work.code not in omitted]
    selected = select_next_work(items)
    fields = fields.extended(build_work_fields(selected, selected))
    if needs_step and not fields.next:
        fields = fields._replace(next=[CHECK_READINESS])
    if recorded and not wrote_inventory:
        fields = fields.extended(SummaryFields(warning=state["warnings"]))
    awaits_backup = any(work.code in (Kind.BACKUPS_MISSING, Kind.UNFINISHED_FAILOVER) for work in items)
    return {"fields": fields.as_result(), "awaits_backup": awaits_backup}
