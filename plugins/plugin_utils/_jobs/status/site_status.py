# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Determines production's members and the open work, and describes the standby nodes."""

from __future__ import annotations

from collections import ChainMap
from dataclasses import dataclass, replace

from ....module_utils._base.reasons import parse_accepted_codes
from ..._action.job_action import JobResult
from ..._action.job_task import EvaluatedVariables, JobTask
from ..._common.summary_fields import SummaryFields
from ..._inventory.site_records import SiteStatus
from ..._output.task_results import TaskMessage
from ..._plan.observe.host_reports import Result
from ..._settings import run_state, value_origins
from ..._settings.setting_lookup import Settings
from ..._status.readiness_summary import build_backup_outlook
from ..._status.site_summary import build_site_status
from ..._status.standby_report import format_standby_report
from ..observation.status_plans import plan_status, plan_status_with


@dataclass(frozen=True)
class SiteStatusOptions:
    is_shown: bool = False
    silent_store: str = ""


def assess_site_status(task: JobTask, options: SiteStatusOptions) -> JobResult:
    planned = plan_status(task)
    known = build_site_status(task.site.recorded_production, planned)
    is_operational = bool((planned.get("state") or {}).get("is_operational"))
    status = SiteStatus(known["members"], known["hosts"], is_operational, known["work"], known["next"])
    if not options.is_shown:
        run_state.write_record(status)
        return JobResult({"failures": {}})

    plans = {host: _plan_for_standby(task, host) for host in task.site.standby if host in task.remaining_hosts}
    states = [plan["state"] for plan in plans.values() if plan.get("state")]
    run_state.write_record(replace(status, responding=[state["node"] for state in states if "silence" not in state]))
    standby = format_standby_report(plans, task.site.dr_nodes, task.variables["ansible_verbosity"])
    messages = [
        TaskMessage(SummaryFields.from_result(known["fields"])),
        TaskMessage(
            SummaryFields.from_result({"note": standby["notes"], "warning": standby["warnings"]}), standby["details"]
        ),
    ]
    if options.silent_store in task.remaining_hosts:
        messages.append(TaskMessage(SummaryFields.from_result(build_backup_outlook({}, options.silent_store))))
    return JobResult({"failures": {host: plan for host, plan in plans.items() if plan.get("failed")}}, messages)


def _plan_for_standby(task: JobTask, host: str) -> Result:
    """Plan what each playbook would do with a node, with the settings that a task on that node would see."""
    of_run = {name: task.variables.get(name) for name in ("hostvars", "groups", "ansible_inventory_sources")}
    of_playbook = EvaluatedVariables(task, set(value_origins.list_playbook_names(task.hostvars)))
    variables = ChainMap({"inventory_hostname": host, **of_run}, of_playbook, task.hostvars[host])  # type: ignore[arg-type]
    settings = Settings(variables, _keep_value)
    choices = {
        "backup": str(settings.value_of_play("dsm_backup_id")),
        "accept": parse_accepted_codes(settings.value_of_play("dsm_accept")),
    }
    return plan_status_with(task, variables, _keep_value, {"host": host, **choices})


def _keep_value(value: object) -> object:
    """These variables are evaluated when they are read."""
    return value
