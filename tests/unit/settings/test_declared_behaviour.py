# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives every variable an undefined reference and a value of the wrong type, and expects the declared behaviour."""

from __future__ import annotations

from collections import UserDict
from types import SimpleNamespace
from typing import Any, get_args

import pytest
from ansible.errors import AnsibleUndefinedVariable

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Refused
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings import variables
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings.declaration import (
    Check,
    UsedBy,
    Variable,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.pasteable_commands import RunInvocation
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory import host_selection, inventory_filters
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan import client_gate
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.goal_traits import GoalKind
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules import setting_rules
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.registry import STEP_KINDS
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._schedule.site_jobs import read_site_jobs
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import (
    failover_settings,
    host_variables,
    value_checks,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.setting_lookup import Settings
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._setup.pruning_timer import check_pruning_timer

pytestmark = pytest.mark.usefixtures("without_inventory_decisions")
UNDEFINED = "{{ gone }}"
GROUPS = {
    "all": ["n1", "dr1", "store"],
    "dsm_nodes": ["n1"],
    "dsm_dr_nodes": ["dr1"],
    "dsm_store": ["store"],
}
PRUNING_TIMER = [{"job": "prune"}]


@pytest.fixture(params=variables.VARIABLES, ids=lambda variable: variable.name)
def variable(request: pytest.FixtureRequest) -> Variable:
    return request.param


def evaluate(value: Any) -> Any:
    if value == UNDEFINED:
        raise AnsibleUndefinedVariable("'gone' is undefined")
    return value


class HostVariables(UserDict):
    """Evaluates each value when it is read, as Ansible's ``hostvars`` does."""

    def __getitem__(self, name: str) -> Any:
        return evaluate(self.data[name])


def build_hostvars(variable: Variable, value: Any) -> dict[str, HostVariables]:
    return {host: HostVariables({variable.name: value}) for host in ("localhost", *GROUPS["all"])}


def build_settings(variable: Variable, host: str, value: Any = UNDEFINED) -> Settings:
    """Return the settings of a task on a host, in an inventory that gives all hosts this value."""
    hostvars = {name: {variable.name: value} for name in ("localhost", *GROUPS["all"])}
    task_vars = {variable.name: value, "hostvars": hostvars, "groups": GROUPS, "inventory_hostname": host}
    return Settings(task_vars, evaluate, evaluate)


def check_plan(variable: Variable, goal: str, host: str) -> failover_settings.UnreadableSettings:
    params = {"goal": goal, "host": "", "after": {}}
    return failover_settings.check_plan_settings(params, build_settings(variable, host), host, [host], "store")


def choose_wrong_value(variable: Variable) -> Any:
    if variable.type == "dict":
        return ["wrong"]
    return {"wrong": "type"}


def test_an_undefined_reference_stops_the_inventory_check(variable: Variable) -> None:
    problems = inventory_filters.check_inventory(GROUPS, ["dsm_store"], hostvars=build_hostvars(variable, UNDEFINED))

    stops = variable.if_unreadable.stops_playbooks and not host_variables.BEFORE_2_19
    assert [problem["code"] for problem in problems] == ["VARIABLE_UNREADABLE"] * stops


def test_an_undefined_reference_stops_host_selection(variable: Variable) -> None:
    selection = host_selection.read_host_selection(build_hostvars(variable, UNDEFINED), GROUPS, GROUPS["all"])

    assert bool(selection["problems"]) == variable.if_unreadable.stops_host_selection


def test_an_undefined_reference_stops_the_pruning_timer(variable: Variable) -> None:
    reason = build_settings(variable, "store").check_values("store", [variable.name])[variable.name]

    checked = check_pruning_timer(PRUNING_TIMER, {}, [], [{**reason.as_dict(), "variable": variable.name}])

    assert reason.code == "VARIABLE_UNREADABLE"
    assert checked["is_stopped"] == (UsedBy.PRUNING in variable.used_by)


def test_an_undefined_reference_stops_scheduling(variable: Variable) -> None:
    is_refused = False
    try:
        read_site_jobs(build_settings(variable, "store"), "store", RunInvocation("schedule_jobs"))
    except Refused:
        is_refused = True

    assert is_refused == variable.if_unreadable.stops_scheduling


def test_an_undefined_reference_stops_the_declared_goals_and_steps(variable: Variable) -> None:
    unreadable = check_plan(variable, "open", "dr1")
    node = SimpleNamespace(inventory=SimpleNamespace(unreadable=unreadable.of_steps["dr1"].items()))
    site = SimpleNamespace(unreadable=unreadable.of_goal.items(), nodes={"dr1": node})

    stopped_goals = set()
    for kind in get_args(GoalKind):
        if list(setting_rules.goal_can_read_settings(SimpleNamespace(kind=kind), site)):
            stopped_goals.add(kind)
    stopped_steps = set()
    for name, kind in STEP_KINDS.items():
        if list(setting_rules.step_can_read_settings(None, SimpleNamespace(kind=kind, host="dr1"), site)):
            stopped_steps.add(name)
    reaches_the_gate = variable.name in unreadable.of_goal and variable.name in client_gate.SETTINGS

    assert stopped_goals == set(variable.if_unreadable.stops_goals)
    assert stopped_steps == set(variable.if_unreadable.stops_steps)
    assert reaches_the_gate == variable.if_unreadable.needs_confirmation


def test_readiness_reports_an_undefined_reference_that_would_affect_a_failover(variable: Variable) -> None:
    effect = variable.if_unreadable
    is_reported_elsewhere = effect.counts_as_missing or effect.stops_host_selection
    affects_failover = UsedBy.FAILOVER in variable.used_by and not is_reported_elsewhere
    affects_plans = bool(effect.stops_goals or effect.stops_steps)

    is_reported = variable.name in check_plan(variable, "status", "store").of_readiness

    assert is_reported == (affects_failover or affects_plans or UsedBy.READINESS in variable.used_by)


def test_an_operation_that_does_not_stop_gets_the_default(variable: Variable) -> None:
    default = build_settings(variable, "store", None).value_of_play(variable.name)

    assert build_settings(variable, "store").value_of_play(variable.name) == default


def test_check_setup_refuses_a_value_of_the_wrong_type(variable: Variable) -> None:
    (reason,) = value_checks.check_variable_value(variable.name, choose_wrong_value(variable))

    assert (reason.code, reason.is_hard) == ("VARIABLE_TYPE", True)
    assert variable.name in reason.message


def test_a_value_of_the_wrong_type_stops_playbooks_if_it_is_checked_first(variable: Variable) -> None:
    hostvars = build_hostvars(variable, choose_wrong_value(variable))
    first_checks = {Check.BEFORE_PLAYBOOK, Check.INVENTORY_HOSTS, Check.BACKUP_REQUEST, Check.ZONED_TIME}

    problems = inventory_filters.check_inventory(GROUPS, ["dsm_store"], hostvars=hostvars)

    assert bool(problems) != first_checks.isdisjoint(variable.checks)


@pytest.mark.parametrize("name", variables.list_with_check(Check.RETENTION_AGE))
def test_an_age_that_may_mean_months_stops_the_pruning_timer(name: str) -> None:
    assert check_pruning_timer(PRUNING_TIMER, {name: "6m"}, [])["is_stopped"]
    assert not check_pruning_timer(PRUNING_TIMER, {name: "6min"}, [])["is_stopped"]


@pytest.mark.parametrize("name", variables.list_with_check(Check.MISTYPED_NAME))
def test_a_mistyped_name_stops_the_pruning_timer(name: str) -> None:
    assert check_pruning_timer(PRUNING_TIMER, {}, [name + name[-1]])["is_stopped"]
    assert not check_pruning_timer(PRUNING_TIMER, {}, [name])["is_stopped"]
