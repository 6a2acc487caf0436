# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the summary fields of a readiness report. No side effects."""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.formatting import format_seconds
from .._assessment import findings, wording
from .._assessment.assessment import read_problems, select_problems_with_steps
from .._common.summary_fields import BAD, CAUTION, GOOD, SummaryFields
from .._plan.next_steps.work import Kind, is_emergency, select_next_work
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
        result=[
            f"{wording.format_verdict(report)} ({wording.name_cluster(report)})",
            *wording.describe_recovery_time(report),
        ],
        data_loss=wording.describe_data_loss(report),
        backups=[*wording.describe_chosen_backup(report), *wording.describe_rollback_nodes(report)],
        severity=_SEVERITIES[report["verdict"]],
    )
    remarks = SummaryFields(
        result=list(map(wording.format_verdict_line, others)),
        warning=[*wording.format_ignored_records(report), *wording.format_untried_needs(report)],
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
    backup = wording.describe_chosen_backup(report) or ["No DR node can restore a stored backup."]
    status = f" (status: {wording.format_verdict(report)})"
    age = report["data_loss"]["seconds"]
    is_outage = any(problem["code"] == Kind.OUTAGE for problem in report["problems"])
    if not is_outage or age is None:
        return SummaryFields(backups=[f"{backup[0].rstrip('.')}{status}."]).as_result()

    # Nothing is written during an outage, and its exact beginning is unknown, so the age is only an upper limit.
    is_blocked = any(fact["state"] == findings.BAD and fact["code"] != "DATA_LOSS" for fact in report["facts"])
    loss = f"That would lose at most {format_seconds(age)} of data{status if is_blocked else ''}."
    return SummaryFields(backups=[f"{backup[0]} {loss}"]).as_result()
