# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Completes the record of a rehearsal or recovery, and reports whether the store has kept it."""

from __future__ import annotations

from dataclasses import dataclass, field

from ....module_utils._base.problems import Problem, Way
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._common.summary_fields import SummaryFields
from ..._output import failed_commands
from ..._output.task_results import TaskMessage
from ..._plan.execution.step_settings import RoleSettings
from ..._plan.observe.host_reports import Result
from .role_settings import load_role_settings


@dataclass(frozen=True)
class ResultOptions:
    settings: Result = field(default_factory=dict)
    problem: str = ""
    has_reached_goal: bool = False
    proof: Result = field(default_factory=dict)
    created: Result = field(default_factory=dict)
    restored: Result = field(default_factory=dict)
    wiped: Result = field(default_factory=dict)


@dataclass(frozen=True)
class CheckOptions:
    settings: Result = field(default_factory=dict)
    reported: Result = field(default_factory=dict)


def summarise_results(task: JobTask, options: ResultOptions) -> JobResult:
    """Return the options of the ``drill`` module that depend on what the steps have reported."""
    proof, restored, wiped = options.proof, options.restored, options.wiped
    proved = []
    if "sequence" in proof:
        canary = f"canary {task.setting('dsm_canary_name')} of {proof['written_at']}"
        proved.append(f"{canary}: its keys decrypt, sign and compute MACs")
    isolation = {
        "way": task.setting("dsm_isolation"),
        "has_run": "restored_id" in restored and bool(restored.get("changed")),
        "accepted": [*options.created.get("accepted", ()), *restored.get("accepted", ())],
    }
    wipe = {
        "has_run": wiped.get("state") == "clean",
        "kept": (wiped.get("kept") or {}).get("path", ""),
        "is_empty": load_role_settings(options.settings).cleans_up and options.has_reached_goal,
    }
    problem = options.problem.replace("\n", " ")
    return JobResult({"problem": problem, "proved": proved, "isolation": isolation, "wipe": wipe})


def check_record(_task: JobTask, options: CheckOptions) -> JobResult:
    """Show the result of a record that has ended, or warn that there is no record."""
    role = load_role_settings(options.settings)
    record = options.reported.get("drill")
    if record is None:
        problem = _explain_missing_record(role, options.reported)
        values = {"open_id": "", "has_ended": False, "problems": [problem.as_dict()]}
        return JobResult(values, [TaskMessage(SummaryFields(warning=[problem]))])
    if not record["ended"]:
        return JobResult({"open_id": record["id"], "has_ended": False, "problems": []})
    plan_tells_result = role.is_failover and record["result"] == "passed"
    if plan_tells_result:
        message = TaskMessage(details=[record["sentence"]], is_lasting=True, details_are_extra=True)
    else:
        message = TaskMessage(SummaryFields(result=[record["sentence"]]), is_lasting=True)
    return JobResult({"open_id": "", "has_ended": True, "problems": []}, [message])


def _explain_missing_record(role: RoleSettings, reported: Result) -> Problem:
    cause = failed_commands.describe_cause(reported) if "msg" in reported else "its event log cannot be written"
    run, then = ("rehearsal", ", then rehearse again") if role.is_rehearsal else ("recovery", " after the recovery")
    ways = [*failed_commands.list_fixes(reported), Way(f"check {role.store_path} on {role.store or 'the store'}{then}")]
    return Problem("NOT_RECORDED", f"the store has no complete record of this {run}: {cause}", ways)
