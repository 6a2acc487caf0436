# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Determines which hosts are production. The inventory may still list a cluster that the event log has replaced."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ....module_utils._base.problems import Problem
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, as_value, omit_unset
from ..._action.module_call import CallOptions
from ..._common.summary_fields import SummaryFields
from ..._inventory.inventory_filters import find_current_production
from ..._inventory.site_records import CurrentProduction
from ..._output.task_results import TaskMessage
from ..._plan.observe.host_reports import Result
from ..._settings import run_state
from ..._settings.role_needs import ROLE_NEEDS

_NODE_GROUPS = ("dsm_nodes", "dsm_dr_nodes", "dsm_spare_nodes", "dsm_home_nodes")


@dataclass(frozen=True)
class ProductionOptions:
    role: str = ""
    if_outdated: str = ""
    is_told_later: bool = False
    store: str = ""
    lists_backups: bool = False
    log: Result | None = None
    health: Result | None = None
    identities: Result | None = None


def find_production(task: JobTask, options: ProductionOptions) -> JobResult:
    """Record the production hosts, unless the hosts of other clusters must be queried first."""
    if_outdated = ROLE_NEEDS[options.role].if_outdated if options.role else options.if_outdated
    log = _read_event_log(task, options) if options.log is None else options.log
    names = [task.site.group_names[group] for group in _NODE_GROUPS]
    groups = _read_groups(task, options.role)
    found = find_current_production(log, groups, task.hostvars, names, if_outdated, options.health, options.identities)
    values = {**as_value(log if options.log is None else {}), "probes": [], "outsiders": []}

    # A playbook that observes the site queries the inventory hosts later.
    recorded = found["unlisted"] if options.is_told_later else found["clusters"]
    if recorded and if_outdated == "report" and options.health is None:
        service = task.setting("dsm_service_name")
        return JobResult({**values, "probes": [{**endpoint, "host": service} for endpoint in recorded]})
    if found["unidentified"] and options.identities is None:
        return JobResult({**values, "outsiders": [_add_login_name(task, one) for one in found["unidentified"]]})

    run_state.write_record(_describe_production(found))
    told = SummaryFields.from_result({"warning" if found["urgent"] else "note": found["told"]})
    messages = [TaskMessage(told)] if found["told"] and not options.is_told_later else []
    return JobResult(values, messages, [Problem.from_dict(reason) for reason in found["reasons"]], task.accepted)


def _read_event_log(task: JobTask, options: ProductionOptions) -> Result:
    def build_arguments() -> Result:
        return {
            "store": task.setting("dsm_store_path", options.store),
            **omit_unset(cluster_id=task.setting("dsm_cluster_id", options.store)),
            "events": False,
            "brief": True,
            "catalogue": options.lists_backups,
        }

    return task.try_query("ledger", build_arguments, CallOptions(skips_if_silent=True)) if options.store else {}


def _read_groups(task: JobTask, role: str) -> t.Mapping[str, t.Sequence[str]]:
    """Return the groups. A role's option may list the production nodes in place of their group."""
    option = ROLE_NEEDS[role].members if role else ""
    if not option:
        return task.groups
    members = task.read_variable(option)
    return {**task.groups, task.site.group_names["dsm_nodes"]: [members] if isinstance(members, str) else list(members)}


def _add_login_name(task: JobTask, endpoint: Result) -> Result:
    is_in_inventory = endpoint["name"] in task.groups["all"]
    return {**endpoint, "outsider": endpoint["name"] if is_in_inventory else endpoint["address"]}


def _describe_production(found: Result) -> CurrentProduction:
    same = ("hosts", "endpoints", "replaced", "unlisted", "compared", "has_failed_back")
    return CurrentProduction(
        **{name: found[name] for name in same}, is_outdated=found["outdated"], groups=found.get("groups", {})
    )
