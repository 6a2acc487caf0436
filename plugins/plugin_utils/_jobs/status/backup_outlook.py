# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Shows the readiness verdict as the status's Backups field, and keeps its problems for the next steps."""

from __future__ import annotations

from dataclasses import dataclass, field, replace

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._common.summary_fields import SummaryFields
from ..._inventory.site_records import SiteStatus
from ..._output.task_results import TaskMessage
from ..._plan.observe.host_reports import Result
from ..._settings import run_state
from ..._status.readiness_summary import build_backup_outlook


@dataclass(frozen=True)
class BackupOutlookOptions:
    found: Result = field(default_factory=dict)


def show_backup_outlook(task: JobTask, options: BackupOutlookOptions) -> JobResult:
    if task.host == task.site.store and "report" in options.found:
        status = run_state.read_record(SiteStatus)
        run_state.write_record(replace(status, readiness=options.found["report"]["problems"]))
    return JobResult(messages=[TaskMessage(SummaryFields.from_result(build_backup_outlook(options.found, task.host)))])
