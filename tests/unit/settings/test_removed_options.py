# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of removed role options, and the decision whether such an option stops a role or a timer."""

from __future__ import annotations

import pytest
import yaml
from module_docs import COLLECTION, ROOT

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings import variables
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import removed_options
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.removed_option_table import REMOVED_OPTIONS
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._setup.pruning_timer import check_pruning_timer

ALL_OPTIONS = {option: variable for options in REMOVED_OPTIONS.values() for option, variable in options.items()}
ROLES = sorted(path.name for path in (ROOT / "roles").iterdir())
TIMERS = [{"job": "ship"}, {"job": "prune"}]


def read_role_file(role, name):
    return yaml.load((ROOT / "roles" / role / name).read_bytes(), yaml.CSafeLoader)


def check_call(hostvars, role, accepted=(), only_warns=False):
    """Return the options for which a role refuses, and those about which it warns."""
    task_vars = {**hostvars.raw_get("dr1"), "hostvars": hostvars}
    findings = removed_options.check_role_options(role, task_vars, only_warns, accepted)
    return [reason.scope for reason in findings.refusals], [reason.scope for reason in findings.warnings]


def test_every_option_is_replaced_by_a_declared_variable():
    assert set(REMOVED_OPTIONS) <= set(ROLES)
    assert sorted(set(ALL_OPTIONS.values()) - set(variables.BY_NAME)) == []


@pytest.mark.parametrize("role", ROLES)
def test_no_role_declares_a_removed_option(role):
    declared = set()
    for entry_point in read_role_file(role, "meta/argument_specs.yml")["argument_specs"].values():
        declared.update(entry_point.get("options", {}))
    for path in (ROOT / "roles" / role).glob("*/main.yml"):
        if path.parent.name in ("defaults", "vars"):
            declared.update(read_role_file(role, path) or {})

    assert sorted(declared.intersection(ALL_OPTIONS)) == []


@pytest.mark.parametrize("role", ROLES)
def test_every_public_role_begins_with_the_check(role):
    description = read_role_file(role, "meta/argument_specs.yml")["argument_specs"]["main"]["short_description"]
    first, *_others = read_role_file(role, "tasks/main.yml")
    first = first.get("block", [first])[0]
    begins_with_check = first.get(f"{COLLECTION}.role_check") == {"role": role} and "when" not in first

    assert begins_with_check or description.startswith("(Private)")


def test_every_option_in_the_inventory_is_reported_without_its_value(read_hostvars):
    hostvars = read_hostvars(dict.fromkeys(ALL_OPTIONS, "hunter2"))

    found = removed_options.list_inventory_options(hostvars, ["dr1"])

    assert dict(found) == ALL_OPTIONS
    assert "hunter2" not in str([option.as_reason() for option in found])


#: the inventory's variables, the variables after -e, and the reported options
INVENTORIES = {
    "a company's own variable": ({"readiness_probe": "/ready", "backup_prune_hour": 3}, {}, []),
    "an option that still exists": ({"backup_prune_headroom": 0.2}, {}, []),
    "only after -e": ({}, {"dr_restore_backup": "1"}, []),
    "a line that -e hides": ({"dr_restore_backup": "1"}, {"dr_restore_backup": "2"}, ["dr_restore_backup"]),
    "an empty line": ({"backup_prune_keep": None}, {}, ["backup_prune_keep"]),
    "a line for the timers": ({"backup_store_timer_variables": {"backup_prune_keep": 9}}, {}, ["backup_prune_keep"]),
    "a variable for the timers": ({"backup_store_timer_variables": {"dsm_keep": 9}}, {}, []),
}


@pytest.mark.parametrize(("stored", "typed", "expected"), INVENTORIES.values(), ids=INVENTORIES)
def test_only_removed_options_in_the_inventory_are_reported(read_hostvars, stored, typed, expected):
    found = removed_options.list_inventory_options(read_hostvars(stored, typed), ["dr1"])

    assert [option.name for option in found] == expected


@pytest.mark.parametrize(
    ("role", "name"),
    [("readiness", "readiness_probe"), ("dr_restore", "backup_prune_keep"), ("backup_prune", "dr_restore_backup")],
)
def test_a_role_ignores_the_variables_that_it_never_read(read_hostvars, role, name):
    assert check_call(read_hostvars({}, typed={name: 1}), role) == ([], [])


@pytest.mark.parametrize("role", ["open_service", "rehearsal"])
def test_a_role_that_restores_refuses_the_options_of_a_restore(read_hostvars, role):
    assert check_call(read_hostvars({"dr_restore_backup": "1"}), role) == (["dr_restore_backup"], [])


def test_a_failover_is_refused_for_the_same_options_before_and_after_the_restore(read_hostvars):
    hostvars = read_hostvars(dict.fromkeys(ALL_OPTIONS, 1))
    before, _warnings = check_call(hostvars, "dr_restore")
    after, _warnings = check_call(hostvars, "open_service")

    assert "open_service_steps" in before and sorted(before) == sorted(after)


@pytest.mark.parametrize("role", ["backup_replicate", "backup_ship", "backup_store", "readiness"])
def test_shipping_and_reports_are_stopped_by_the_command_but_not_by_the_inventory(read_hostvars, role):
    options = dict.fromkeys(REMOVED_OPTIONS[role], 1)

    assert check_call(read_hostvars(options), role) == ([], list(options))
    assert check_call(read_hostvars(options, typed=options), role) == (list(options), [])


def test_an_override_covers_only_the_option_that_it_names(read_hostvars):
    hostvars = read_hostvars({"dr_restore_backup": "1", "dr_restore_tries": 1})
    accepted = ["OPTION_REMOVED", "OPTION_REMOVED:dr_restore_tries"]

    assert check_call(hostvars, "dr_restore", accepted) == (["dr_restore_backup"], ["dr_restore_tries"])


@pytest.mark.parametrize("role", ["backup_prune", "source_clean"])
def test_a_role_that_deletes_backups_cannot_be_overridden(read_hostvars, role):
    options = list(REMOVED_OPTIONS[role])
    accepted = [f"OPTION_REMOVED:{option}" for option in options]

    assert check_call(read_hostvars(dict.fromkeys(options, 1)), role, accepted) == (options, [])


@pytest.mark.parametrize("option", REMOVED_OPTIONS["backup_prune"])
def test_an_option_for_the_timers_or_in_the_inventory_stops_only_the_pruning_timer(option):
    for given, names in (({option: 9}, []), ({}, [option])):
        checked = check_pruning_timer(TIMERS, given, names)
        assert (checked["timers"], checked["is_stopped"]) == ([{"job": "ship"}], True)
        _stopped, *problems = checked["warnings"]
        assert any(f"Rename {option} to {ALL_OPTIONS[option]}" in problem["remedy"] for problem in problems)


def test_another_roles_option_does_not_stop_the_pruning_timer():
    assert check_pruning_timer(TIMERS, {"backup_prune_headroom": 0.2}, ["dr_restore_backup"])["timers"] == TIMERS
