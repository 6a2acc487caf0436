# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Checks the heartbeat's URL before the request, and the monitor's response after it."""

from __future__ import annotations

import re
from dataclasses import dataclass

from ....module_utils._base.problems import Problem
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._common.summary_fields import SummaryFields
from ..._output.task_results import TaskMessage
from ..._plan.observe.host_reports import Result
from ..._settings import value_checks

_URL = "dsm_heartbeat_url"
#: The variable with the result of the request. It may contain the URL, so it is not passed as an option.
_RESPONSE = "__dsm_heartbeat"
#: The module's message and the server's response may contain the URL or a proxy's password, so only these are quoted.
_KNOWN_ERRORS = re.compile(
    "certificate verify failed|Connection refused|timed out|Network is unreachable|No route to host"
    "|Name or service not known|Temporary failure in name resolution|Tunnel connection failed: [0-9]{3}"
)
_REMEDY = (
    "check dsm_heartbeat_url, and make sure that the controller can reach the monitor. A monitor that has never "
    "received a request raises no alarm"
)


@dataclass(frozen=True)
class HeartbeatOptions:
    was_sent: bool = False


def check_heartbeat(task: JobTask, options: HeartbeatOptions) -> JobResult:
    problems = check_response(task.variables[_RESPONSE]) if options.was_sent else _check_url(task)
    if not problems:
        return JobResult({"can_send": bool(task.setting(_URL))})
    # The workflows end with this report, and a monitor must not turn their completed failover into a failure.
    is_in_workflow = "awx_workflow_job_id" in task.variables or "tower_workflow_job_id" in task.variables
    if is_in_workflow and task.setting("dsm_fail_when") == "never":
        return JobResult({"can_send": False}, [TaskMessage(SummaryFields(warning=problems))])
    # Only a failed job sends a mail.
    return JobResult(refusals=problems, is_refusal=False)


def _check_url(task: JobTask) -> list[Problem]:
    if unreadable := task.settings.check_values(task.host, [_URL]):
        return list(unreadable.values())
    return list(value_checks.check_variable_value(_URL, task.setting(_URL)))


def check_response(response: Result) -> list[Problem]:
    """Return a problem unless the result of ``uri`` shows that the request was accepted or skipped."""
    if response.get("skipped"):
        return []
    status = int(response.get("status", -1))
    # Healthchecks responds to an unknown ID with status 200.
    is_check_unknown = str(response.get("content", "")).strip() == "OK (not found)"
    if 200 <= status < 300 and not is_check_unknown:
        return []
    if status <= 0:
        known_error = _KNOWN_ERRORS.search(str(response.get("msg", "")))
        cause = known_error[0] if known_error else "no response"
    else:
        cause = "the monitor does not know this check" if is_check_unknown else f"HTTP status {status}"
    return [Problem("HEARTBEAT_FAILED", f"the heartbeat request failed ({cause})", _REMEDY)]
