# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Tests the API key, plans for the standby nodes, and collects the options of ``report_readiness``."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ....module_utils._base.settings.appliance import read_api_port
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, omit_unset
from ..._action.module_call import CallOptions
from ..._inventory.standby_nodes import list_standby_nodes
from ..._output.task_results import TaskMessage
from ..._plan.observe.host_reports import Result
from ..observation.status_plans import plan_status
from .readiness_hosts import ReadinessHosts


@dataclass(frozen=True)
class InputOptions:
    queried: t.Sequence[Result] = ()


def collect_readiness_options(task: JobTask, options: InputOptions) -> JobResult:
    hosts = ReadinessHosts.from_options(task.read_variable, task.settings)
    members = hosts.summarise_members()
    address = members["member"] and (task.setting("dsm_address", members["member"]) or members["address"])
    if address and task.setting("dsm_api_key"):
        _test_api_key(task, address)
    states = {host: plan_status(task, host=host).get("state") for host in hosts.standby}
    roles = {"dr": hosts.dr_nodes, "spare": hosts.spare_nodes, "former": hosts.former_nodes}
    plans = [{"__readiness_node": host, "state": state} for host, state in states.items()]
    queried = {result["host"]: result for result in options.queried}
    values = {
        "dr_nodes": hosts.dr_nodes,
        "production": members["cluster"],
        "silence": "; ".join(problem["message"] for problem in members["problems"]),
        "standby": list_standby_nodes(roles, task.hostvars, plans, hosts.members),
        "watchers": {host: queried[host]["watcher"] for host in hosts.watchers if queried[host]["watcher"]},
        "python_failure": queried[hosts.store]["python_failure"],
        "second_stores": _describe_second_stores(task, queried),
        "brief": hosts.is_status,
    }
    # The status writes no files, and shows the failover previews itself.
    if hosts.is_status:
        return JobResult(values)
    files = omit_unset(metrics=task.setting("dsm_readiness_metrics"), output=task.setting("dsm_readiness_output"))
    previews = [
        line for host, state in states.items() if state and host in hosts.dr_nodes for line in state["lost"]["lines"]
    ]
    return JobResult({**values, **files}, [TaskMessage(details=previews, details_are_extra=True)] if previews else [])


def _test_api_key(task: JobTask, address: str) -> None:
    """Test the key in production without writing. The plans receive the result.

    A restored cluster has production's apps, so a key that is rejected here cannot verify a restore either.
    """
    port = read_api_port(task.setting("dsm_appliance"))
    arguments = omit_unset(
        endpoint=omit_unset(address=address, host=task.setting("dsm_service_name"), port=port),
        ca_path=task.api_ca,
        api_key=task.setting("dsm_api_key"),
        name=task.setting("dsm_canary_name"),
        state="written",
    )
    task.query("canary", arguments, CallOptions(is_preview=True, prefers_controller=True))


def _describe_second_stores(task: JobTask, queried: t.Mapping[str, Result]) -> Result:
    tables = {host: result["table"] for host, result in queried.items() if result["table"]}
    return {
        "group": task.setting("dsm_second_store_group"),
        "hosts": list(tables),
        "newest": [table["newest"] for table in tables.values()],
        "failures": [table["failure"] for table in tables.values()],
        "holds": [table["holds"] for table in tables.values()],
    }
