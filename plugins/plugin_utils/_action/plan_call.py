# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Makes a plan from this run's host reports and a task's settings."""

from __future__ import annotations

import typing as t

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ...module_utils._base.errors import Refused, refuse_unless_accepted
from ...module_utils._base.module import ModuleContext, ModuleOutcome, build_module_result
from ...module_utils._base.problems import Problem
from ...module_utils._base.reasons import parse_accepted_codes
from ...modules import plan
from .._common.awx_launch import AFTER_RESTORE
from .._plan.execution.step_settings import StepSettings
from .._plan.goal_traits import GOAL_TRAITS
from .._plan.plan_options import check_names_and_times
from .._plan.plan_result import build_plan_result
from .._plan.plan_types import ACCEPTED_BY_NAME
from .._plan.planner_input import PlannerInput
from .._settings.duration_settings import require_valid_step_durations
from .._settings.setting_lookup import Evaluate, Settings
from . import call_notes, call_registry, permissions
from .observation_cache import ObservationCache
from .planner_observations import (
    choose_observation_window,
    collect_planner_input,
    expect_new_store,
    list_codes_accepted_by_name,
    read_utc_date,
    select_unexpired_acceptances,
)

_REQUIRED_IF = [("goal", goal, [traits.needs]) for goal, traits in GOAL_TRAITS.items() if traits.needs]


class RoleInput(t.NamedTuple):
    """What the ``carry_out`` role adds to the options of a plan, which always follows an observation."""

    settings: StepSettings
    #: See :func:`list_unread_places`
    places: t.Mapping[str, t.Any]


def validate_options(args: dict[str, t.Any]) -> dict[str, t.Any]:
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


def run_planner(context: ModuleContext, seen: PlannerInput, settings: StepSettings | None = None) -> ModuleOutcome:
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
    return ModuleOutcome(False, **build_plan_result(params, seen, settings))


def make_plan(
    params: dict[str, t.Any],
    known: t.Mapping[str, t.Any],
    evaluate: Evaluate,
    is_preview: bool,
    extra_vars: t.Container[str],
    role: RoleInput | None = None,
) -> dict[str, t.Any]:
    """Return the result of the ``plan`` module, or raise :class:`DsmError`.

    :param params: the result of :func:`validate_options`
    :param known: the task's variables
    :param extra_vars: the names of the variables that were given with ``-e``
    """
    settings = Settings(known, evaluate)
    is_first_plan = not params["after"]
    if is_first_plan and params["goal"] != "status":
        require_valid_step_durations(settings, known, role.settings.role.list_durations() if role else {})
    window = choose_observation_window(params, known, follows_observation=role is not None)
    accepted = select_unexpired_acceptances(parse_accepted_codes(params["accept"]), read_utc_date())
    by_name = list_codes_accepted_by_name(settings)
    if known.get(AFTER_RESTORE):
        # An earlier job of this AWX workflow has used the survey's permission to wipe.
        params["again"] = False
        by_name = [code for code in by_name if code not in ACCEPTED_BY_NAME["dsm_attested_by"]]
    params["accept"] = accepted + by_name
    context = ModuleContext(params, is_preview)
    places = role.places if role else {}
    observations = collect_planner_input(context, known, settings, window=window, places=places, extra_vars=extra_vars)
    expect_new_store(observations, params["goal"], known)
    planned = build_module_result(run_planner(context, observations, role.settings if role else None), context)
    planned["progress"]["window"] = list(window)
    if role:
        planned["round"]["after"]["window"] = list(window)
    call_notes.note_plan(known, planned)
    return planned


def permit_next_step(host: str, params: t.Mapping[str, t.Any], next_step: t.Mapping[str, t.Any]) -> None:
    """Permit the role call on a host to carry out a plan's next step. Refuse if the call itself has been refused."""
    begins_clean_up = params["ended"] and not params["after"]
    call = call_registry.read_call(host).after_plan(next_step.get("name", ""), begins_clean_up)
    if call.is_withdrawn:
        refuse_unless_accepted([permissions.explain_denial(call, "no step was planned")], (), "The role has stopped.")
    call_registry.write_call(host, call)
    call_registry.write_remaining_work(host, "" if call.is_preview else next_step.get("told", ""))


def announce_next_step(planned: t.Mapping[str, t.Any]) -> None:
    """Keep a plan's next step. Modules that wipe a host check that the latest plan calls for it."""
    ObservationCache().put("plan", "", planned["next"])
