# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Plans and reports the replication of backups to a second store."""

from __future__ import annotations

from dataclasses import dataclass, field

from ....module_utils._store.replica_rules import format_replication_report
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, omit_unset
from ..._common.summary_fields import SummaryFields, list_entries
from ..._output.task_results import TaskMessage
from ..._plan.observe.host_reports import Result
from ..._settings import value_checks
from ..._settings.bandwidth import parse_bandwidth_limit


@dataclass(frozen=True)
class ReplicationOptions:
    store: str = ""


@dataclass(frozen=True)
class ReplicationOutcome:
    store: str = ""
    replication: Result = field(default_factory=dict)


def plan_replication(task: JobTask, options: ReplicationOptions) -> JobResult:
    limit = task.setting("dsm_bandwidth_limit", options.store)
    if invalid := value_checks.check_variable_value("dsm_bandwidth_limit", limit):
        return JobResult(refusals=invalid)
    awaits_setup = task.is_preview and bool(task.hostvars[options.store].get("backup_store_plan"))
    cluster_id = str(task.setting("dsm_cluster_id", options.store))
    of_module = omit_unset(cluster_id=cluster_id, rate_limit=parse_bandwidth_limit(limit))
    return JobResult({"is_predictable": not awaits_setup, **of_module})


def report_replication(task: JobTask, options: ReplicationOutcome) -> JobResult:
    result = [] if task.is_preview else [f"Replication to {options.store} has finished."]
    backups = list_entries(format_replication_report(options.replication))
    return JobResult(messages=[TaskMessage(SummaryFields(result=result, backups=backups))])
