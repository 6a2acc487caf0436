# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Plans a rehearsal's test of the task files that redirect clients, and collects what these files have found."""

from __future__ import annotations

from dataclasses import dataclass, field

from ....module_utils._base.problems import Problem
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._common import site_task_files
from ..._common.reason_wording import format_reasons
from ..._common.summary_fields import SummaryFields
from ..._output.task_results import TaskMessage
from ..._plan.execution.tasks.context import as_plain
from ..._plan.execution.tasks.site_steps import describe_for_task_file, list_site_steps
from ..._plan.facts.node_regions import AWAY_STEPS
from ..._plan.observe.host_reports import Result
from ..._redirect import task_files
from .setting_source import TaskSettingSource


@dataclass(frozen=True)
class TrialOptions:
    nodes: Result = field(default_factory=dict)
    service_name: str = ""


@dataclass(frozen=True)
class FindingOptions:
    earlier: Result = field(default_factory=dict)
    step: str = ""
    found: Result = field(default_factory=dict)


def plan_trial(task: JobTask, options: TrialOptions) -> JobResult:
    steps = task.setting(AWAY_STEPS)
    automatic = site_task_files.select_automatic_steps(steps)
    if unusable := task_files.check_task_files(AWAY_STEPS, automatic, task.inventory_sources):
        return JobResult(refusals=unusable)
    site_steps = list_site_steps(steps, TaskSettingSource(task, store=""))
    return JobResult(
        {
            "site_steps": as_plain([step for step in site_steps if step.method == "tasks"]),
            "for_tasks": describe_for_task_file(options.nodes, options.service_name, trial=True),
            "untested": task_files.list_unrehearsed_steps(steps, task.inventory_sources),
        }
    )


def collect_findings(_task: JobTask, options: FindingOptions) -> JobResult:
    """The summary keeps only a task's last message, so that message includes the findings of every step."""
    by_step = {**options.earlier, options.step: options.found}
    merged = site_task_files.merge_findings(by_step)
    fields = SummaryFields(
        warning=[Problem.from_dict(warning) for warning in merged["warnings"]],
        note=[f"Not tested: {claim}." for claim in merged["untried"] if claim],
    )
    recorded = {**merged, "warnings": format_reasons(merged["warnings"])}
    return JobResult({"by_step": by_step, "recorded": recorded}, [TaskMessage(fields)])
