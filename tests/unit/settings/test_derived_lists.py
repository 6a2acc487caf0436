# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each list derived from the declarations equals the manually maintained list that it will replace."""

from __future__ import annotations

from pathlib import Path

import yaml

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings import variables
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings.declaration import Check, OneOf, UsedBy
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan import client_gate
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.rules import setting_rules
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory import host_selection, inventory_filters
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._recovery_kit import site_data
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import (
    duration_settings,
    failover_settings,
    retention_mistakes,
    value_checks,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._setup import pruning_timer

ROLES = Path(__file__).resolve().parents[3] / "roles"


def having(effect: str) -> set[str]:
    return {one.name for one in variables.VARIABLES if getattr(one.if_unreadable, effect)}


def checked(*checks: Check) -> set[str]:
    return set(variables.list_with_check(*checks))


def test_timers_and_retention() -> None:
    passed = yaml.safe_load((ROLES / "backup_store/vars/main.yml").read_text())["__backup_store_timer_names"]
    assert variables.list_used_by(UsedBy.TIMERS, UsedBy.PRUNING) == passed
    assert variables.list_stopping_deletion(UsedBy.PRUNING) == sorted(pruning_timer._KEEPING)
    for role, user in (("backup_prune", UsedBy.PRUNING), ("source_clean", UsedBy.SOURCE_CLEANING)):
        assert str(variables.list_stopping_deletion(user)) in (ROLES / role / "tasks/main.yml").read_text()
    assert checked(Check.RETENTION_AGE) == set(retention_mistakes.AGES)
    assert checked(Check.MISTYPED_NAME) == set(retention_mistakes._KEEPING)


def test_failover_and_readiness() -> None:
    for one in variables.VARIABLES:
        goals = {goal for goal, names in setting_rules.OF_GOAL.items() if one.name in names}
        steps = {step for step, names in setting_rules.OF_STEP.items() if one.name in names}
        assert (set(one.if_unreadable.stops_goals), set(one.if_unreadable.stops_steps)) == (goals, steps)
    assert having("needs_confirmation") == set(client_gate.SETTINGS)
    dispensable = set(variables.list_used_by(UsedBy.FAILOVER))
    for effect in ("stops_goals", "stops_steps", "needs_confirmation", "counts_as_missing", "stops_host_selection"):
        dispensable -= having(effect)
    assert dispensable == set(failover_settings.DISPENSABLE)
    assert variables.list_used_by(UsedBy.READINESS) == list(failover_settings._OF_VERDICT)
    assert {one.name for one in variables.VARIABLES if one.is_from_any_node} == set(failover_settings._OF_ANY_NODE)
    assert checked(Check.BEFORE_FIRST_STEP) == set(duration_settings._VARIABLES_OF_STEPS)


def test_value_checks() -> None:
    assert checked(Check.BEFORE_PLAYBOOK) == set(value_checks.NAMES)
    assert checked(Check.INVENTORY_HOSTS) == set(value_checks.HOSTS)
    assert checked(Check.INVENTORY_HOSTS, Check.BACKUP_REQUEST, Check.ZONED_TIME) == set(value_checks.TYPED)
    for one in variables.VARIABLES:
        choices = next((check.choices for check in one.checks if isinstance(check, OneOf)), None)
        assert choices == value_checks._CHOICES.get(one.name)


def test_inventory_and_recovery_kit() -> None:
    assert having("stops_playbooks") == inventory_filters._NEEDED_BY_ALL
    assert having("stops_playbooks") | having("locked_vault_stops_playbooks") == set(inventory_filters._READ_LENIENTLY)
    assert having("stops_host_selection") == set(host_selection._GROUPS_OF_SITE)
    assert checked(Check.SAME_ON_ALL_HOSTS) == set(host_selection._OF_RUN)
    assert variables.list_used_by(UsedBy.HOST_SELECTION) == sorted((*host_selection._OF_RUN, *host_selection._OF_HOST))
    assert variables.list_used_by(UsedBy.KIT_FILES) == list(site_data.FILES[1:])
