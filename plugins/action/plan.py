# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Implements the ``plan`` module on the controller, using the hosts' reports from this run."""

from __future__ import annotations

import typing as t

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.plugins.action import ActionBase

from ..module_utils._base.errors import DsmError, Refused, refuse_unless_accepted
from ..module_utils._base.module import ModuleContext, ModuleOutcome, build_module_result
from ..module_utils._base.problems import Problem
from ..module_utils._base.reasons import parse_accepted_codes
from ..modules import plan
from ..plugin_utils._action import call_registry, permissions
from ..plugin_utils._action.observation_cache import ObservationCache
from ..plugin_utils._action.planner_observations import (
    choose_observation_window,
    collect_planner_input,
    expect_new_store,
    list_codes_accepted_by_name,
    read_utc_date,
    select_unexpired_acceptances,
)
from ..plugin_utils._common.awx_launch import AFTER_RESTORE
from ..plugin_utils._plan.goal_traits import GOAL_TRAITS
from ..plugin_utils._plan.plan_options import check_names_and_times
from ..plugin_utils._plan.plan_result import build_plan_result
from ..plugin_utils._plan.plan_types import ACCEPTED_BY_NAME
from ..plugin_utils._plan.planner_input import PlannerInput
from ..plugin_utils._settings.duration_settings import require_valid_step_durations
from ..plugin_utils._settings.setting_lookup import Settings

#: A task variable: ``check_setup`` only collects the plan's refusals for this playbook.
_IS_NOT_FOLLOWED = "__dsm_checked_playbook"
_REQUIRED_IF = [("goal", goal, [traits.needs]) for goal, traits in GOAL_TRAITS.items() if traits.needs]


def _validate_options(args: dict[str, t.Any]) -> dict[str, t.Any]:
    """Return the options with their defaults. All errors are reported in a single refusal."""
    checked = ArgumentSpecValidator(plan.ARGUMENT_SPEC, required_if=_REQUIRED_IF).validate(args)
    wrong = [
        *checked.error_messages,
        *(["the option 'seen' is collected from this run and cannot be set"] if "seen" in args else []),
    ]
    if wrong:
        remedy = "See ansible-doc kmsops.fortanix_dsm.plan."
        reasons = [Problem("BAD_ARGUMENT", text, remedy) for text in wrong]
        raise Refused("The module arguments are invalid. Nothing was planned.", "BAD_ARGUMENTS", reasons=reasons)
    return dict(checked.validated_parameters)


def run_planner(context: ModuleContext, seen: PlannerInput) -> ModuleOutcome:
    """Return the plan based on the hosts' reports."""
    if not seen.hosts:
        raise Refused(
            "No host has been queried since the last change.",
            "NOT_OBSERVED",
            "Import the playbook kmsops.fortanix_dsm.observe before this play.",
        )
    params = context.params
    known = [host.name for host in seen.hosts]
    named = [name for name in (params["host"], params["peer"], *params["hosts"]) if name]
    remedy = f"choose one of {', '.join(known)}"
    unknown = [
        Problem("HOST_UNKNOWN", f"{name} is not in the inventory", remedy) for name in named if name not in known
    ]
    refuse_unless_accepted(unknown + check_names_and_times(params["goal"], seen), (), "Nothing was planned.")
    return ModuleOutcome(False, **build_plan_result(params, seen))


def permit_next_step(host: str, params: t.Mapping[str, t.Any], next_step: t.Mapping[str, t.Any]) -> None:
    """Permit the role call on a host to carry out a plan's next step. Refuse if the call itself has been refused."""
    begins_clean_up = params["ended"] and not params["after"]
    call = call_registry.read_call(host).after_plan(next_step.get("name", ""), begins_clean_up)
    if call.is_withdrawn:
        refuse_unless_accepted([permissions.explain_denial(call, "no step was planned")], (), "The role has stopped.")
    call_registry.write_call(host, call)
    call_registry.write_remaining_work(host, "" if call.is_preview else next_step.get("told", ""))


class ActionModule(ActionBase):
    TRANSFERS_FILES = False
    _requires_connection = False
    _supports_check_mode = True

    def run(self, tmp: t.Any = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result: dict[str, t.Any] = super().run(tmp, task_vars)
        known = task_vars or {}
        is_followed = self._is_followed_by_role(known)
        try:
            params = _validate_options(self._task.args)
            settings = Settings(known, self._templar.template)
            is_first_plan = not params["after"]
            if is_first_plan and params["goal"] != "status":
                require_valid_step_durations(settings, known, self._templar.template)
            window = choose_observation_window(params, known)
            accepted = select_unexpired_acceptances(parse_accepted_codes(params["accept"]), read_utc_date())
            by_name = list_codes_accepted_by_name(settings)
            if known.get(AFTER_RESTORE):
                # An earlier job of this AWX workflow has used the survey's permission to wipe.
                params["again"] = False
                by_name = [code for code in by_name if code not in ACCEPTED_BY_NAME["dsm_attested_by"]]
            params["accept"] = accepted + by_name
            context = ModuleContext(params, self._task.check_mode)
            places = self._templar.template(known.get("__dsm_backup_places", {}))
            typed = self._task.get_variable_manager().extra_vars
            observations = collect_planner_input(context, known, settings, window=window, places=places, typed=typed)
            expect_new_store(observations, params["goal"], known)
            planned = build_module_result(run_planner(context, observations), context)
            if is_followed:
                permit_next_step(known["inventory_hostname"], params, planned["next"])
            result.update(planned)
            if known.get(_IS_NOT_FOLLOWED):
                result["summary"] = {}
            for after in (result["progress"], result["round"]["after"]):
                after["window"] = list(window)
            # Modules that wipe a host check that the plan calls for it.
            ObservationCache().put("plan", "", result["next"])
        except DsmError as error:
            result.update(error.as_result(), failed=True, changed=False)
            if is_followed:
                call_registry.withdraw_permission(known["inventory_hostname"])
        return result

    def _is_followed_by_role(self, task_vars: t.Mapping[str, t.Any]) -> bool:
        """Return whether a role carries out this plan, instead of only reporting it."""
        traits = GOAL_TRAITS.get(self._task.args.get("goal"))
        if traits is None or not traits.is_carried_out or task_vars.get(_IS_NOT_FOLLOWED):
            return False
        return call_registry.is_role_task(self._task, task_vars)
