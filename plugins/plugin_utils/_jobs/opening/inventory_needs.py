# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Checks that the inventory has the groups and variables that a playbook or a role needs."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, fields

from ....module_utils._base.problems import Problem
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._action.lookups import run_lookup
from ..._common.summary_fields import SummaryFields
from ..._inventory import inventory_filters
from ..._inventory.checks import role_calls
from ..._inventory.playbook_needs import PLAYBOOK_NEEDS, Groups, InventoryNeeds
from ..._inventory.target_hosts import TargetHosts
from ..._output.task_results import TaskMessage
from ..._settings import value_checks
from ..._settings.role_needs import ROLE_NEEDS

#: The status does not need ``dsm_disaster_at``, and must still work during a disaster if that time is malformed.
_TIME_INVALID = "TIME_INVALID"


@dataclass(frozen=True)
class InventoryOptions:
    role: str = ""
    playbook: str = ""
    readable: t.Sequence[str] = ()
    is_status: bool = False


def check_inventory(task: JobTask, options: InventoryOptions) -> JobResult:
    if options.role:
        return JobResult(refusals=_check_for_role(task, options.role), accepted=task.accepted)
    if options.readable:
        return JobResult(refusals=list(task.settings.check_values(task.host, options.readable).values()))
    needs = _read_playbook_needs(task, options.playbook)
    pattern = ",".join(map(str, needs.runs_on)) or "localhost,all"
    problems = _list_problems(
        task,
        needs.groups,
        needs.variables,
        host=task.setting("dsm_dr_host", anywhere=True),
        in_play=task.play_hosts,
        limit=task.variables.get("ansible_limit") or "",
        runs_on=needs.runs_on,
        matched=run_lookup(task, "ansible.builtin.inventory_hostnames", pattern),
    )
    warnings = [problem for problem in problems if options.is_status and problem.code == _TIME_INVALID]
    errors = [problem for problem in problems if problem not in warnings]
    messages = [TaskMessage(SummaryFields(warning=warnings))] if warnings else []
    return JobResult(messages=messages, refusals=errors, accepted=task.accepted)


def _read_playbook_needs(task: JobTask, playbook: str) -> InventoryNeeds:
    """Return the needs of one of the collection's playbooks, or those that a user's playbook has declared."""
    list_needs = PLAYBOOK_NEEDS[playbook].inventory
    if list_needs is None:
        return InventoryNeeds(*map(task.setting, ("dsm_needed_groups", "dsm_runs_on", "dsm_needed_variables")))
    groups = Groups(**{group.name: str(task.setting(f"dsm_{group.name}_group")) for group in fields(Groups)})
    return list_needs(TargetHosts(task.variables, task.settings), groups)


def _check_for_role(task: JobTask, role: str) -> list[Problem]:
    """Return the problems with the inventory, and with the decisions that the playbook has set."""
    needs = ROLE_NEEDS[role]
    needed_groups = []
    needed_variables = {}
    if needs.required and not task.read_variable(needs.required.name):
        group = task.setting(needs.required.group)
        needed_groups.append(group)
        if needs.required.host_variable:
            needed_variables[needs.required.host_variable] = [group]
    if needs.changes_node and not task.setting("dsm_address"):
        needed_variables["dsm_address"] = [task.host]
    problems = _list_problems(task, needed_groups, needed_variables)
    site = task.site
    nodes = {*site.nodes, *site.standby, *site.home_nodes}
    problems += role_calls.check_store_host(role, task.host, nodes, [*site.stores, *site.second_stores])
    if needs.changes_node:
        problems += _check_decisions(task)
    is_status = role == "cluster_status"
    return [problem for problem in problems if not (is_status and problem.code == _TIME_INVALID)]


def _list_problems(
    task: JobTask, groups: t.Sequence[str], variables: t.Mapping[str, t.Sequence[str]], **of_playbook: object
) -> list[Problem]:
    names = task.site.group_names
    needs_sources = "dsm_backup_source" in variables
    found = inventory_filters.check_inventory(
        task.groups,
        groups,
        variables,
        task.hostvars,
        task.evaluate_lazily("'deliveries' | kmsops.fortanix_dsm._site") if needs_sources else (),
        production=names["dsm_nodes"],
        set_aside=[names["dsm_dr_nodes"], names["dsm_spare_nodes"]],
        **of_playbook,
    )
    return [Problem.from_dict(reason) for reason in found]


def _check_decisions(task: JobTask) -> list[Problem]:
    """Check the hosts, backup and time that the play or the role call gives. ``hostvars`` does not show them."""
    hosts = task.groups["all"]
    nodes = [str(task.setting("dsm_node_name", host)) for host in hosts]
    decisions = task.settings.read_for_play(value_checks.TYPED)
    return value_checks.check_run_variables(decisions, [*hosts, *filter(None, nodes)])
