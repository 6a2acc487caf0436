# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Makes a plan for the ``carry_out`` role, with the values that its next round of tasks reads."""

from __future__ import annotations

from dataclasses import dataclass, field

from ..._action import plan_call
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._plan.execution.step_settings import StepSettings
from ..._plan.goal_traits import GOAL_TRAITS
from ..._plan.observe.host_reports import Result
from .opening_tasks import build_opening_tasks
from .role_settings import load_role_settings
from .setting_source import TaskSettingSource

#: The entries of a goal that are not options of the ``plan`` module
_FOR_TASKS = ("checks", "run")


@dataclass(frozen=True)
class RoundOptions:
    goal: Result = field(default_factory=dict)
    settings: Result = field(default_factory=dict)
    preflight: Result = field(default_factory=dict)
    after: Result = field(default_factory=dict)


def plan_round(task: JobTask, options: RoundOptions) -> JobResult:
    role = load_role_settings(options.settings)
    params = plan_call.validate_options(
        {
            "host": task.host,
            **{name: value for name, value in options.goal.items() if name not in _FOR_TASKS},
            "minimum_size": role.minimum_size,
            "asks_gate": task.read_variable("__dsm_asks_gate") or False,
            "if_served": task.read_variable("__dsm_only_if_served") or False,
            "production": role.production,
            "store": role.store,
            "accept": role.accept,
            "after": options.after,
        }
    )
    traits = GOAL_TRAITS[params["goal"]]
    if traits.restores:
        params["tries"] = task.setting("dsm_tries") or 0
    # check_setup only collects the plan's refusals.
    is_only_checked = "__dsm_checked_playbook" in task.variables
    is_carried_out = traits.is_carried_out and not is_only_checked
    settings = StepSettings(
        role=role,
        source=TaskSettingSource(task, role.store),
        is_followed=is_carried_out and not task.is_preview,
        checks=options.goal.get("checks", ()),
        run_id=options.after.get("run_id") or options.goal.get("run", ""),
    )
    planned = plan_call.make_plan(
        params,
        task.variables,
        task.evaluate,
        task.is_preview,
        task.definition.get_variable_manager().extra_vars,
        plan_call.RoleInput(settings, {"stores": [role.store, *role.other_stores], "sources": role.sources}),
    )
    if is_carried_out:
        plan_call.permit_next_step(task.host, params, planned["next"])
    plan_call.announce_next_step(planned)
    if is_only_checked:
        planned["summary"] = {}
    if is_carried_out and not planned["done"]:
        planned["opening"] = build_opening_tasks(task, role, params, planned, options.preflight)
    return JobResult(planned)
