# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Judges the outcome of a transfer, and reports the shipment."""

from __future__ import annotations

from dataclasses import dataclass, field

from ....module_utils._base.output.playbook_commands import build_rerun
from ....module_utils._base.problems import Problem, Problems, Way
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, omit_unset
from ..._common.summary_fields import SummaryFields, list_entries, read_entries
from ..._output.task_results import TaskMessage
from ..._plan.observe.host_reports import Result
from ..._shipping import ship_plan
from .shipment import Shipment, read_shipment
from .verification_plan import read_backup_checks

#: Two backups resolve any doubt about which cluster made them. A scheduled start in between can invalidate two more.
_MOST_ATTEMPTS = 4


@dataclass(frozen=True)
class TransferOutcome:
    transfer: Result = field(default_factory=dict)


@dataclass(frozen=True)
class ShipmentOutcome:
    fields: Result = field(default_factory=dict)
    verification: Result = field(default_factory=dict)


def explain_transfer_failure(task: JobTask, options: TransferOutcome) -> JobResult:
    failure = ship_plan.explain_shipment_failure(options.transfer, read_shipment(task).missing_backups)
    return JobResult(after=[failure], is_refusal=False)


def report_transfer(task: JobTask, options: TransferOutcome) -> JobResult:
    """Return the backups to verify and what remains to be done. A failed transfer may have stored backups too."""
    shipment = read_shipment(task)
    golden_for = task.option("backup_ship_golden_for")
    report = ship_plan.build_shipment_report(
        options.transfer,
        golden_for,
        shipment.snapshot_started,
        shipment.release,
        shipment.around.get("nodes"),
        shipment.plan_checksums()["reasons"],
    )
    doubts = []
    failures = []
    if report["in_doubt"]:
        doubts = _describe_doubt(report["in_doubt"])
        failures = _check_attempts(shipment)
    elif golden_for and not report["golden"] and not task.is_preview:
        failures = _describe_missing_golden_backup(options.transfer, golden_for)
    needs_verification = bool(report["published"]) and not task.is_preview
    warnings = list(read_entries(report["_unhashed"]))
    has_finished = shipment.is_predictable and not options.transfer.get("failed")
    values = {
        "needs_verification": needs_verification,
        "verification": _plan_verification(task, report) if needs_verification else {},
        "fields": report["_summary"] if has_finished else {},
        "requested": report["requested"],
        "doubts": [doubt.as_dict() for doubt in doubts],
        "failures": [failure.as_dict() for failure in failures],
        "is_unfinished": bool(doubts or failures),
    }
    return JobResult(values, [TaskMessage(SummaryFields(warning=warnings))])


def report_shipment(task: JobTask, options: ShipmentOutcome) -> JobResult:
    verified = options.verification
    verdict = verified.get("summary" if task.variables["ansible_verbosity"] else "headline")
    return JobResult(
        messages=[
            TaskMessage(details=list_entries(verified.get("table")), details_are_extra=True),
            TaskMessage(SummaryFields(result=list_entries(verdict))),
            TaskMessage(SummaryFields.from_result(options.fields)),
        ]
    )


def _plan_verification(task: JobTask, report: Result) -> Result:
    """Return options of ``backup_verify`` that check only the backups that were just shipped."""
    selection = omit_unset(cluster_id=report["cluster_id"], newest=task.option("backup_verify_newest"))
    return {
        "ids": report["published"],
        "report_only": task.option("backup_verify_report_only"),
        **selection,
        **read_backup_checks(task),
    }


def _describe_doubt(backup: str) -> list[Problem]:
    return Problems.of(
        "SHARED_DIRECTORY",
        f"backup {backup} is kept as suspect, because another cluster that delivers to the same directory may have "
        "made it. Another backup was requested.",
    )


def _check_attempts(shipment: Shipment) -> list[Problem]:
    if shipment.attempt < _MOST_ATTEMPTS:
        return []
    return Problems.of(
        "SHARED_DIRECTORY",
        f"{shipment.attempt} backups were requested, but each delivery may have come from the other cluster that "
        f"delivers to {', '.join(shipment.places)}. The backups are kept, but will not be relied on.",
        ["give each cluster its own directory", Way("then rerun this playbook", build_rerun())],
    )


def _describe_missing_golden_backup(transfer: Result, node: str) -> list[Problem]:
    backups = ", ".join(backup["id"] for backup in transfer.get("backups", ()))
    return Problems.of(
        "NOT_GOLDEN",
        f"cannot confirm that any of {backups} was taken while {node} was a member. This can happen if DSM is "
        "upgraded during the run.",
        Way("rerun this playbook", build_rerun()),
    )
