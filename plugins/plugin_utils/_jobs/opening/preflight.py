# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Judges the requirements of a role or playbook on its host."""

from __future__ import annotations

from dataclasses import dataclass, field, replace

from ....module_utils._base.errors import DsmError
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._common.summary_fields import SummaryFields
from ..._inventory.checks.preflight import check_preconditions
from ..._inventory.checks.setup_findings import HostFindings, NextPlaybookFindings
from ..._output.task_results import TaskMessage
from ..._plan.observe.host_reports import Result
from ..._settings import role_options, run_state, typed_values


@dataclass(frozen=True)
class PreflightOptions:
    python: Result = field(default_factory=dict)
    confirm: str = ""
    host_name: str = ""
    collect_for: str = ""


def check_requirements(task: JobTask, options: PreflightOptions) -> JobResult:
    """Return the reasons to refuse the run and show the warnings, or record the reasons for ``check_setup``."""
    given = {name: task.read_variable(name) for name in role_options.read_option_specs("preflight")}
    required = "preflight_confirm_required"
    given[required] = typed_values.parse_typed_value(required, "bool", given[required] or False)
    given.update(preflight_confirm=options.confirm, preflight_host_name=options.host_name)
    path = str(given["preflight_config_path"])
    can_run_modules = options.python.get("rc") == 0
    config = _examine_file(task, path, bool(options.collect_for)) if path and can_run_modules else {}
    checked = check_preconditions(given, task.host, options.python, config)
    if options.collect_for:
        found = run_state.read_record(NextPlaybookFindings, task.host)
        reasons = [*found.refusals.get(options.collect_for, ()), *checked["reasons"]]
        run_state.write_record(replace(found, refusals={**found.refusals, options.collect_for: reasons}), task.host)
        return JobResult({"reasons": []})
    messages = [TaskMessage(SummaryFields(warning=checked["warnings"]))] if checked["warnings"] else []
    return JobResult({"reasons": checked["reasons"]}, messages)


def _examine_file(task: JobTask, path: str, was_surveyed: bool) -> Result:
    """Return the result of ``stat`` for a file."""
    surveyed = run_state.read_record(HostFindings, task.host).files if was_surveyed else {}
    if path in surveyed:
        return {"stat": {"exists": surveyed[path]["exists"], "roth": surveyed[path]["is_open"]}}
    result = task.examine_file(path)
    if result.get("failed"):
        raise DsmError(f"{path} cannot be examined: {result.get('msg')}", "NOT_READ", "Check its path and permissions.")
    return result
