# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decisions in a real inventory have no effect and are reported. Facts and -e values are not mistaken for them."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings import variables
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.host_selection import read_host_selection
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import inventory_lines, role_options
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.setting_lookup import Settings

OLD = "00000001-20260101T000000Z"
VALUE_OF_TYPE = {"str": "chosen", "bool": True, "list": ["chosen"], "dict": {"by": "Ada"}}


def look_up(hostvars, name):
    """Return a setting as a task on the host sees it, and as a task on another host does."""
    own = Settings({**hostvars.raw_get("dr1"), "hostvars": hostvars}, lambda value: value)
    other = Settings({"inventory_hostname": "elsewhere", "hostvars": hostvars}, lambda value: value)
    return [own.value_of_play(name), other.value_for("dr1", name)]


def test_every_decision_but_the_confirmations_is_for_the_command_only():
    decisions = {variable.name for variable in variables.VARIABLES if variable.repeated is variables.DECISION}
    assert decisions.symmetric_difference(variables.COMMAND_ONLY) == {
        "dsm_confirm",
        "dsm_rehearsal_host",
        "dsm_disaster_at",
    }


@pytest.mark.parametrize("name", variables.COMMAND_ONLY)
def test_a_decision_counts_unless_it_comes_from_the_inventory(read_hostvars, name):
    value = "probe" if name == "dsm_probe_phase" else VALUE_OF_TYPE[variables.BY_NAME[name].type]
    line = {name: value}
    assert look_up(read_hostvars(line), name) == [variables.find_variable_default(name)] * 2
    assert look_up(read_hostvars(line, typed=line), name) == [value] * 2
    assert look_up(read_hostvars(line, facts=line), name) == [value] * 2
    assert [choice.name for choice in inventory_lines.list_inventory_decisions(read_hostvars(line), ["dr1"])] == [name]


def test_only_a_confirmation_in_the_inventory_selects_hosts(read_hostvars):
    hostvars = read_hostvars({"dsm_confirm": "dr1", "dsm_also_dead": ["n1"], "dsm_broken_node": "n2"})
    selected = read_host_selection(hostvars, {"all": ["dr1"]}, ["dr1"])
    assert {"dsm_confirm", "dsm_also_dead", "dsm_broken_node"}.intersection(selected) == {"dsm_confirm"}


def test_an_invalid_decision_in_the_inventory_stops_nothing(read_hostvars):
    hostvars = read_hostvars({"dsm_start_over": "maybe"})
    settings = Settings({**hostvars.raw_get("dr1"), "hostvars": hostvars}, lambda value: value)
    assert settings.check_values("dr1", ["dsm_start_over"]) == {}


def test_a_blank_answer_is_no_name(read_hostvars):
    assert look_up(read_hostvars({}, typed={"dsm_accepted_by": " "}), "dsm_accepted_by") == ["", ""]


#: the inventory's variables, the variables after -e, and the reported lines as name and value
CASES = {
    "nothing": ({}, {"dsm_accept": "STALE"}, []),
    "defaults": (
        {"dsm_backup_id": " Latest", "dsm_start_over": "no", "dsm_open_service": False, "dsm_accept": []},
        {},
        [],
    ),
    "the default of an option": ({"dr_restore_drill": False, "join_node_accept": []}, {}, []),
    "confirmations": ({"dsm_confirm": "dr1", "dsm_rehearsal_host": "dr1"}, {}, []),
    "a line that -e hides": ({"dsm_backup_id": OLD}, {"dsm_backup_id": "latest"}, [("dsm_backup_id", OLD)]),
}


@pytest.mark.parametrize(("stored", "typed", "expected"), CASES.values(), ids=CASES)
def test_only_the_inventory_is_reported(read_hostvars, stored, typed, expected):
    hostvars = read_hostvars(stored, typed, facts={"dsm_disaster_at": "2026-01-01T00:00:00Z"})
    choices = inventory_lines.list_inventory_decisions(hostvars, ["dr1"])
    assert [(choice.name, choice.value) for choice in choices] == expected


@pytest.mark.parametrize("name", role_options.DECISIONS)
def test_a_role_option_that_decides_counts_unless_it_comes_from_the_inventory(read_hostvars, name):
    declared = role_options.read_option_spec(name)
    default = declared.get("default", True)
    line = {name: not default if declared["type"] == "bool" else VALUE_OF_TYPE[declared["type"]]}

    def read(hostvars):
        return role_options.read_typed_option({**hostvars.raw_get("dr1"), "hostvars": hostvars}, name, default)

    assert read(read_hostvars(line)) == default
    assert read(read_hostvars(line, typed=line)) == line[name]
    assert [choice.name for choice in inventory_lines.list_inventory_decisions(read_hostvars(line), ["dr1"])] == [name]
