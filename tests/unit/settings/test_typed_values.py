# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A setting is read with its type, and no forgotten line lets it pass for unset."""

from __future__ import annotations

import ast
import inspect
import re
from pathlib import Path

import pytest
import yaml
from ansible.errors import AnsibleError, AnsibleFilterError

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Refused
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings.variables import VARIABLES
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action import planner_observations
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import host_variables
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.retention_variables import (
    check_retention_variables,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.role_options import read_typed_option
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.setting_lookup import Settings
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.typed_values import TYPES

pytestmark = pytest.mark.usefixtures("without_inventory_decisions")
ROOT = Path(__file__).resolve().parents[3]
TEMPLATES = "".join(path.read_text() for folder in ("roles", "playbooks") for path in (ROOT / folder).rglob("*.yml"))
OPTIONS = {
    name: option
    for path in ROOT.glob("roles/*/meta/argument_specs.yml")
    for name, option in yaml.load(path.read_text(), yaml.CSafeLoader)["argument_specs"]["main"]["options"].items()
}


def evaluate(value):
    if isinstance(value, Exception):
        raise value
    return value


def settings(**given):
    return Settings({**given, "inventory_hostname": "dr1", "hostvars": {"dr1": given}}, evaluate)


@pytest.mark.parametrize(
    ("name", "written", "read"),
    [
        ("dsm_keep", " 14 ", 14),
        ("dsm_keep", "14.0", 14),
        ("dsm_keep_wiped_days", "0", 0),
        ("dsm_max_copies", False, 0),
        ("dsm_backup_min_ratio", "1e-1", 0.1),
        ("dsm_tries", "false", 0),
        ("dsm_backup_min_ratio", ".5", 0.5),
        ("dsm_open_service", "false", False),
        ("dsm_open_service", "No", False),
        ("dsm_open_service", "y", True),
        ("dsm_open_service", 1, True),
    ],
)
def test_text_gets_the_type_of_its_variable_on_each_way(name, written, read):
    known = settings(**{name: written})
    found = [known.value_of_play(name), known.read_for_play([name])[name], known.read_for_host("dr1", [name])[name]]
    assert repr(found) == repr([read] * 3)


@pytest.mark.parametrize("variable", [one for one in VARIABLES if one.type in TYPES], ids=lambda one: one.name)
def test_a_value_that_does_not_fit_is_refused_by_name_and_not_quoted(variable):
    of_type = {"int": [0.5, True], "float": ["0,5", "nan"], "bool": ["ture", 2]}[variable.type]
    for value in ("30d", "s3cret", [1], *of_type):
        with pytest.raises(Refused) as refusal:
            settings(**{variable.name: value}).value_of_play(variable.name)
        message = refusal.value.as_result()["msg"]
        assert f"VARIABLE_TYPE: {variable.name} must be" in message and "s3cret" not in message


@pytest.mark.parametrize("value", [[{"daily": 14}], 14, True])
def test_a_history_that_is_no_dictionary_is_refused_by_name(value):
    (reason,) = check_retention_variables({"dsm_keep_history": value}, ["dsm_keep_history"])
    assert reason.code == "VARIABLE_TYPE" and reason.message.startswith("dsm_keep_history")


def test_no_name_and_a_false_switch_accept_nothing(monkeypatch):
    answers = {"health_info": {"store": {}, "localhost": {}}}
    monkeypatch.setattr(planner_observations.ObservationCache, "collect_reports", lambda *_: answers)
    assert planner_observations.list_codes_accepted_by_name(settings(dsm_open_service="true")) == ["IS_IT_OFF"]
    assert planner_observations.list_codes_accepted_by_name(settings(dsm_open_service="false")) == []


READ_OPTIONS = sorted(set(re.findall(r"'(\w+)' \| kmsops.fortanix_dsm._option", TEMPLATES)))


@pytest.mark.parametrize("name", [name for name in READ_OPTIONS if OPTIONS[name]["type"] not in ("list", "str")])
def test_an_option_gets_the_type_that_its_role_declares(name):
    def read(value):
        return read_typed_option({name: value, "hostvars": {}, "inventory_hostname": "dr1"}, name)

    assert type(read("1")).__name__ == OPTIONS[name]["type"]
    assert read(None) == OPTIONS[name].get("default", 0)
    with pytest.raises(AnsibleFilterError, match=f"VARIABLE_TYPE: {name} must be"):
        read("3 days")


def test_no_template_converts_a_setting_or_lists_goals():
    setting = "|".join([r"\._(?:setting|setting_in|seconds|option)", r"\bdsm_\w+", *(rf"\b{name}" for name in OPTIONS)])
    assert re.findall(rf"(?:{setting})(?:\([^)]*\))?(?: \| default\([^)]*\))? \| (?:int|float|bool)\b", TEMPLATES) == []
    assert re.findall(r"\.goal (?:not )?in ", TEMPLATES) == []


def test_a_variable_that_was_not_gathered_does_not_pass_for_unset():
    given = {"dsm_serial": "S1"}
    for gathered in (
        settings(**given).read_for_host("dr1", ["dsm_address"]),
        settings(**given).read_for_play(["dsm_address"]),
        host_variables.read_variables(given, ["dsm_address"]),
    ):
        assert gathered.get("dsm_address", "unset") == "unset"
        with pytest.raises(LookupError, match="dsm_serial was not gathered"):
            gathered.get("dsm_serial")


@pytest.mark.parametrize("kind", ["InventoryHost", "InventoryFacts", "RunSettings", "TimeSettings"])
def test_the_action_leaves_no_setting_of_the_planner_at_its_default(kind):
    nodes = ast.walk(ast.parse(inspect.getsource(planner_observations)))
    (call,) = [node for node in nodes if isinstance(node, ast.Call) and ast.unparse(node.func) == kind]
    assert {keyword.arg for keyword in call.keywords} == set(getattr(planner_observations, kind)._fields)


def test_a_module_gets_no_default_for_a_setting_that_cannot_be_read():
    undefined = AnsibleError("'other' is undefined")
    assert settings(dsm_address=undefined).read_for_module("dr1", "dsm_address") == ""
    for name, error in (("dsm_appliance", undefined), ("dsm_kubeconfig", AnsibleError("no vault secrets found"))):
        with pytest.raises(Refused) as refusal:
            settings(**{name: error}).read_for_module("dr1", name)
        assert f"VARIABLE_UNREADABLE: {name}" in refusal.value.as_result()["msg"]
