# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Compares the appliances' answers with the assumptions, and locates the file that keeps the answers."""

from __future__ import annotations

import os
import typing as t
from dataclasses import dataclass

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._plan.observe.host_reports import Result
from ..._settings.controller_files import resolve_output_path
from ..._setup.appliance.appliance_check import build_appliance_report, build_test_report

_SEND = "Please review the report, which contains no secrets, and send it to the maintainers."


@dataclass(frozen=True)
class ApplianceOptions:
    hosts: t.Sequence[str] = ()
    tested: t.Sequence[Result] = ()
    created_in: float = 0
    file_name: str = ""


def report_appliances(task: JobTask, options: ApplianceOptions) -> JobResult:
    report = _report_test(task, options) if options.tested else build_appliance_report(task.hostvars, options.hosts)
    return JobResult({**report, **(_locate_answers_file(task, options.file_name) if options.file_name else {})})


def _report_test(task: JobTask, options: ApplianceOptions) -> Result:
    report = build_test_report(options.tested, task.host, task.hostvars[task.host], options.created_in)
    passed = [f"Passed on {task.host}: create and reset work, and the node is empty again."] if report["holds"] else []
    return {**report, "summary": [*passed, *report["summary"]]}


def _locate_answers_file(task: JobTask, name: str) -> Result:
    """Return the file's ``path``, and the fields for the summary. Check mode writes no file."""
    given = os.path.join(task.setting("dsm_report_directory"), name)
    path = resolve_output_path(given, task.setting("dsm_control_host"))
    is_written = not task.variables["ansible_check_mode"]
    return {"path": path, "report": [path] if is_written else [], "next": [_SEND] if is_written else []}
