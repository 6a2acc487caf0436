# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Selects the cluster and the hosts that a playbook or a role call works on."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, replace

from ....module_utils._base.problems import Problem
from ..._action import ansible_internals, call_registry
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._inventory import host_selection
from ..._inventory.playbook_needs import PLAYBOOK_NEEDS
from ..._inventory.site_records import CurrentProduction
from ..._plan.observe.host_reports import Result
from ..._settings import run_state, value_origins
from ..._settings.role_needs import ROLE_NEEDS
from ..._settings.selected_hosts import SelectedHosts
from .option_names import check_option_names

_CONTROLLER_EXCLUDED = Problem(
    "HOST_NOT_IN_LIMIT",
    "this playbook runs on localhost, which --limit excludes, so nothing would be done",
    "omit --limit, or add localhost to it",
)


@dataclass(frozen=True)
class SelectionOptions:
    playbook: str = ""


@dataclass(frozen=True)
class RoleSelectionOptions:
    role: str = ""


def select_for_playbook(task: JobTask, options: SelectionOptions) -> JobResult:
    needs = PLAYBOOK_NEEDS[options.playbook]
    problems = _record_selection(task, task.play_hosts, str(task.variables.get("ansible_limit") or ""))
    # An inventory may list the controller as 127.0.0.1.
    is_controller_excluded = task.hostvars["localhost"]["inventory_hostname"] not in task.play_hosts
    if needs.on_controller and is_controller_excluded:
        problems.append(_CONTROLLER_EXCLUDED)
    if needs.decides_hosts:
        problems += ansible_internals.check_internals(task.hostvars)
    if problems:
        return JobResult(refusals=problems)
    return check_option_names(task, needs.tolerates_typos, needs.deletes_backups)


def select_for_role(task: JobTask, options: RoleSelectionOptions) -> JobResult:
    """Select the cluster by the play's hosts and variables.

    The reasons to refuse are returned, because a failure of this task would also fail the hosts that skip the role.
    """
    needs = ROLE_NEEDS[options.role]
    # The result of an earlier role may be out of date, or may concern another cluster.
    run_state.write_record(CurrentProduction())
    names = [
        name
        for name in host_selection.GROUPS_OF_SITE
        if value_origins.is_set_by_playbook(task.hostvars, task.host, name)
    ]
    callers = call_registry.select_calling_hosts(task.host, task.play_hosts)
    of_selection = _record_selection(task, callers, of_playbook=task.settings.read_for_play(names))
    # Every host that calls the role has begun its call by now.
    problems = call_registry.check_calling_hosts(task.host, task.play_hosts) or of_selection
    if problems:
        return JobResult({"reasons": [problem.as_dict() for problem in problems]})
    own_store = task.host if options.role == "backup_store" else task.read_variable(f"{options.role}_store")
    values: Result = {"reasons": [], "store": own_store or task.site.store, "reads_event_log": bool(needs.if_outdated)}
    return replace(check_option_names(task, needs.must_continue, needs.deletes_backups), values=values)


def _record_selection(
    task: JobTask, hosts: t.Sequence[str], limit: str = "", of_playbook: Result | None = None
) -> list[Problem]:
    """Keep the selection for the rest of the run, and return the reasons why it cannot be used."""
    found = host_selection.read_host_selection(task.hostvars, task.groups, hosts, limit, of_playbook)
    problems = [Problem.from_dict(problem) for problem in found.pop("problems")]
    hosts_and_limit = {name: found.pop(name) for name in ("of_other_clusters", "cluster_limit", "outside_limit")}
    run_state.write_record(SelectedHosts(found, **hosts_and_limit))
    return problems
