# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Prepares and checks the redirection of clients."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ..._action import stopwatch
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, omit_unset
from ..._action.module_call import CallOptions
from ..._common import site_task_files
from ..._plan.observe.host_reports import Result
from ..._redirect.manual_redirect import describe_redirect_step

_CONNECT_SECONDS = 3


@dataclass(frozen=True)
class RequestOptions:
    step: Result = field(default_factory=dict)
    steps_variable: str = ""
    site_step: Result = field(default_factory=dict)
    endpoints: t.Sequence[Result] | None = None


@dataclass(frozen=True)
class ClientOptions:
    service: Result = field(default_factory=dict)
    began: float = 0


@dataclass(frozen=True)
class TimerOptions:
    is_running: bool = False


def describe_request(task: JobTask, options: RequestOptions) -> JobResult:
    """Return what an operator has to change. Without a site step, the last manual one applies."""
    step = options.step
    manual = options.site_step or [one for one in step["site_steps"] if one["method"] == "hand"][-1]
    own_settings = task.setting(options.steps_variable)[manual["number"]].get("settings") or {}
    described = {**step["for_tasks"], "settings": own_settings}
    request = site_task_files.describe_manual_redirect(described)
    return JobResult(
        {
            "request": request,
            "notes": {"asked-to-redirect": f"{step['cluster']} {request}\n"},
            "change": describe_redirect_step(described, step["dns"], options.endpoints),
        }
    )


def check_client_access(task: JobTask, options: ClientOptions) -> JobResult:
    """Connect to the service from the task's host. A load balancer without any nodes counts as down."""
    service = {**options.service, "name": options.service["host"] or "the service"}
    arguments = {"endpoints": [service], "timeout": _CONNECT_SECONDS, **omit_unset(ca_path=task.api_ca)}
    call = CallOptions(node_options={}, skips_if_silent=True, waits_for_site=True)
    endpoints = task.query("health_info", arguments, call).get("endpoints") or ()
    is_reached = any(endpoint["state"] not in ("unreachable", "down") for endpoint in endpoints)
    return JobResult({"is_reached": is_reached, "run_time": stopwatch.measure_run_time(options.began)})


def time_site_tasks(_task: JobTask, options: TimerOptions) -> JobResult:
    stopwatch.Stopwatch().note_site_tasks(options.is_running)
    return JobResult()
