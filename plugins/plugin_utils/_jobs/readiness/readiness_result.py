# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Shows the readiness verdict together with the site's outstanding work."""

from __future__ import annotations

from dataclasses import dataclass, field

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._common.summary_fields import SummaryFields
from ..._output.task_results import TaskMessage
from ..._plan.observe.host_reports import Result
from ..._status.readiness_summary import build_readiness_summary
from ..observation.status_plans import plan_status


@dataclass(frozen=True)
class ResultOptions:
    found: Result = field(default_factory=dict)


def show_readiness(task: JobTask, options: ResultOptions) -> JobResult:
    fields = build_readiness_summary(options.found, plan_status(task), task.site.recorded_production)
    details = options.found["lines"] if task.variables["ansible_verbosity"] else []
    return JobResult(messages=[TaskMessage(SummaryFields.from_result(fields), details)])
