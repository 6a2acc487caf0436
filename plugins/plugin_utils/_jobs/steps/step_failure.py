# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Explains why a site's own command or task file, or an optional step, has failed. The job runs in a rescue section."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ....module_utils._base.output.playbook_commands import build_rerun
from ....module_utils._base.problems import Problem, Way
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._common.summary_fields import SummaryFields
from ..._output import failed_commands
from ..._output.task_results import TaskMessage
from ..._plan.observe.host_reports import Result
from ..._redirect import rehearsal_checks, task_files

_CORRECT = Way("correct the problem")
_RERUN = Way("then rerun the playbook", build_rerun())
_EITHER_SITE = "The earlier steps completed, so clients may reach either site"


@dataclass(frozen=True)
class FailureOptions:
    purpose: str = ""
    step: Result = field(default_factory=dict)
    site_step: Result = field(default_factory=dict)
    steps_variable: str = "dsm_open_service_steps"


class RescuedFailure:
    """The failure that a rescue section has caught. Its result may contain secrets, so it is not an option."""

    def __init__(self, task: JobTask) -> None:
        self.result: Result = task.variables.get("ansible_failed_result") or {}
        # Ansible does not report a task if it could not include a file.
        self.task: Result = task.variables.get("ansible_failed_task") or {}

    def as_data(self) -> Result:
        return failed_commands.read_step_failure(self.result, self.task)


def explain_step_failure(task: JobTask, options: FailureOptions) -> JobResult:
    return _EXPLANATIONS[options.purpose](task, options, RescuedFailure(task))


def _explain_isolation_command(task: JobTask, options: FailureOptions, failure: RescuedFailure) -> JobResult:
    variable = options.step["command_variable"]
    command = {"name": variable, "argv": task.setting(variable, options.step["host"])}
    cause = failed_commands.describe_failed_commands(failure.result, [command])
    return _fail("COMMAND_FAILED", f"on {options.step['command_host']}, {cause}", [_CORRECT, _RERUN])


def _explain_isolation_file(task: JobTask, options: FailureOptions, failure: RescuedFailure) -> JobResult:
    message = f"in the dsm_isolation task file, {_describe_task(task, options, failure)}"
    return _fail("COMMAND_FAILED", message, [_CORRECT, _RERUN])


def _explain_redirect_command(task: JobTask, options: FailureOptions, failure: RescuedFailure) -> JobResult:
    command = task.setting(options.steps_variable)[options.site_step["number"]]
    cause = failed_commands.describe_failed_commands(failure.result, [command])
    message = f"a command that redirects clients to {options.step['node']} failed: {cause} {_EITHER_SITE}"
    return _fail("REDIRECT_FAILED", message, [_CORRECT, _RERUN])


def _explain_redirect_file(task: JobTask, options: FailureOptions, failure: RescuedFailure) -> JobResult:
    cause = _describe_task(task, options, failure)
    message = f"a step that redirects clients to {options.step['node']} failed: {cause} {_EITHER_SITE}"
    skip = Way(
        "if you redirect all clients manually instead, skip this step",
        build_rerun(dsm_accept="REDIRECT_FAILED"),
        is_override=True,
    )
    return _fail("REDIRECT_FAILED", message, [*_list_fixes(failure), _RERUN, skip])


def _warn_of_announcement(task: JobTask, options: FailureOptions, failure: RescuedFailure) -> JobResult:
    """The other nodes are serving clients, and the next node should still join."""
    step = options.step
    message = f"{step['node']} has joined, but clients may not be using it: {_describe_task(task, options, failure)}"
    service = step["for_tasks"]["service_name"]
    remedy = f"manually add {step['address']} to the DNS record or load balancer for {service}"
    return JobResult(messages=[TaskMessage(SummaryFields(warning=[Problem("REDIRECT_FAILED", message, remedy)]))])


def _warn_of_last_backup(task: JobTask, options: FailureOptions, failure: RescuedFailure) -> JobResult:
    """The next plan decides whether the run may continue without the backup."""
    found = failure.as_data()
    is_reported = task.read_variable("__dsm_former_shipping_failure") == found
    cluster = "restored" if options.step["is_of_recovery"] else "former production"
    outcome = "could not be shipped from the delivery host either" if is_reported else "failed"
    heading = f"NO LAST BACKUP: the backup of the {cluster} cluster {outcome}."
    details = [] if is_reported else [*found["reasons"], *found.get("ways", ())]
    return JobResult(messages=[TaskMessage(SummaryFields.from_result({"warning": [heading, *details]}))])


def _explain_rehearsal_check(task: JobTask, options: FailureOptions, failure: RescuedFailure) -> JobResult:
    check = task.setting("dsm_rehearsal_checks")[options.site_step["number"]]
    cause = rehearsal_checks.describe_check_failure(failure.result, failure.task, check)
    message = (
        f"the check '{options.site_step['name']}' in dsm_rehearsal_checks failed on the restored cluster: {cause}. "
        "Its output is hidden, because it may contain secrets"
    )
    remedy = "try the check against production. If it passes there, find out what the backup lacks. Then rehearse again"
    return _fail("COMMAND_FAILED", message, [Way(remedy)])


def _describe_trial(task: JobTask, options: FailureOptions, failure: RescuedFailure) -> JobResult:
    """Return the reasons to fail later, after the failure has been recorded."""
    cause = _describe_task(task, options, failure)
    message = (
        f"the keys decrypt on {task.host}, but a failover could not redirect clients: {cause} No clients were moved"
    )
    reason = Problem("REDIRECT_FAILED", message, [*_list_fixes(failure), _RERUN])
    # A task's output may contain secrets, and records are shared.
    recorded = f"the task '{failure.task.get('name') or 'without a name'}' has failed"
    return JobResult({"recorded": recorded, "reasons": [reason.as_dict()]})


def _describe_task(task: JobTask, options: FailureOptions, failure: RescuedFailure) -> str:
    return task_files.describe_task_failure(failure.result, failure.task, task.setting(options.steps_variable))


def _list_fixes(failure: RescuedFailure) -> list[Way]:
    return failed_commands.list_fixes(failure.result, failure.task) or [_CORRECT]


def _fail(code: str, message: str, ways: t.Sequence[Way]) -> JobResult:
    return JobResult(refusals=[Problem(code, message, ways)], is_refusal=False)


_EXPLANATIONS: dict[str, t.Callable[[JobTask, FailureOptions, RescuedFailure], JobResult]] = {
    "isolation command": _explain_isolation_command,
    "isolation file": _explain_isolation_file,
    "redirect command": _explain_redirect_command,
    "redirect file": _explain_redirect_file,
    "announcement": _warn_of_announcement,
    "last backup": _warn_of_last_backup,
    "rehearsal check": _explain_rehearsal_check,
    "redirection test": _describe_trial,
}
