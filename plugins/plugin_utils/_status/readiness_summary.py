# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the summary fields of a readiness report. No side effects."""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.formatting import format_duration_range, format_seconds, format_time
from ...module_utils._base.settings.variables import TARGET_WITHOUT_SCHEDULE
from ...module_utils._store.backups.freshness import format_age
from .._assessment import wording
from .._assessment.assessment import read_problems, select_problems_with_steps
from .._common.summary_fields import BAD, CAUTION, GOOD, SummaryFields
from .._plan.next_steps.work import is_emergency, select_next_work
from .._plan.observe.host_reports import Result
from .site_summary import RecordedProduction, build_work_fields, read_site_state, read_standing

_SEVERITIES = {"ready": GOOD, "at_risk": CAUTION, "not_ready": BAD}


def build_readiness_summary(found: Result, planned: Result, recorded: RecordedProduction) -> dict[str, t.Any]:
    """Return the summary of ``report_readiness``.

    :param found: the result of the ``readiness`` role
    :param planned: the result of a status plan
    """
    state = read_site_state(planned)
    of_planner = state["work"] if state else []
    problems = read_problems(found["report"]["problems"] if "report" in found else of_planner)
    fields = SummaryFields(warning=state["warnings"] if state else recorded["compared"])
    if any(map(is_emergency, problems)):
        fields = read_standing(planned).extended(fields)
    if "report" not in found:
        verdict = SummaryFields(["NOT READY"], backups=[found["problem"]], severity=BAD)
        return verdict.extended(build_work_fields(problems, select_next_work(problems))).extended(fields).as_result()

    report, *others = found["reports"]
    verdict = SummaryFields(
        result=[f"{_format_verdict(report)} ({wording.name_cluster(report)})", *_describe_recovery_time(report)],
        data_loss=_describe_data_loss(report),
        backups=_describe_chosen_backup(report),
        severity=_SEVERITIES[report["verdict"]],
    )
    remarks = SummaryFields(
        result=list(map(wording.format_verdict_line, others)), warning=wording.format_untried_needs(report)
    )
    of_work = build_work_fields(problems, select_problems_with_steps(problems))
    return verdict.extended(of_work).extended(fields).extended(remarks).as_result()


def build_backup_outlook(found: Result, store: str) -> dict[str, t.Any]:
    """Return the status summary's Backups field.

    :param found: the result of the ``readiness`` role; empty if the store could not be queried
    """
    if "report" not in found:
        problem = (
            f"Cannot list any restorable backups on {store}"
            if found
            else f"Cannot query {store} for restorable backups"
        )
        return SummaryFields(backups=[f"{problem} (status: NOT READY)."]).as_result()
    report = found["report"]
    backup = _describe_chosen_backup(report) or ["No DR node can restore a stored backup."]
    return SummaryFields(backups=[f"{backup[0].rstrip('.')} (status: {_format_verdict(report)})."]).as_result()


def _format_verdict(report: Result) -> str:
    return str(report["verdict"]).upper().replace("_", " ")


def _describe_data_loss(report: Result) -> list[str]:
    loss = report["data_loss"]
    if loss["seconds"] is None:
        return []
    target = _format_target(loss) or f"default target: {format_age(TARGET_WITHOUT_SCHEDULE)}"
    return [f"{format_seconds(loss['seconds'])} if you failed over now ({target})"]


def _describe_recovery_time(report: Result) -> list[str]:
    time = report["recovery_time"]
    if not report["recovery"]["node"] or time["low"] is None:
        return []
    duration = format_duration_range(time["low"], time["high"])
    return [f"Recovery time: {duration} ({_format_target(time) or 'no target'})"]


def _format_target(measured: Result) -> str:
    if measured["target"] is None:
        return ""
    return f"target: {format_age(measured['target'])}{', missed' if measured['met'] is False else ''}"


def _describe_chosen_backup(report: Result) -> list[str]:
    """Return the node and the backup that a recovery would use, with a caveat if the node is unreachable."""
    node = report["recovery"]["node"]
    if not node:
        return []
    is_unreachable = any(fact["code"] == "NODE_SILENT" and fact["subject"] == node for fact in report["facts"])
    condition = ", but only once it is reachable" if is_unreachable else ""
    return [f"{node} would restore the backup from {format_time(report['recovery']['taken_at'])}{condition}."]
