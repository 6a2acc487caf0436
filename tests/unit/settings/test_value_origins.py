# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ansible's own objects show where a value comes from. If they have changed, no decision takes effect."""

from __future__ import annotations

from collections import UserDict
from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleError
from ansible.executor.process import worker
from ansible.playbook.play import Play
from ansible.vars.manager import VariableManager

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action import ansible_internals
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output import masked_secrets
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import (
    host_variables,
    tested_releases,
    value_origins,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.setting_lookup import Settings

NAME = "dsm_start_over"
LINE = {NAME: True}


@pytest.fixture
def run_task(monkeypatch):
    """Make this process the worker of a task, which has these variables in its play and of its own."""

    def run(hostvars, of_play=(), of_task=()):
        data = {"hosts": "dr1", "vars": dict(of_play), "tasks": [{"meta": "noop", "vars": dict(of_task)}]}
        play = Play.load(data, variable_manager=hostvars._variable_manager, loader=hostvars._loader)
        monkeypatch.setattr(worker, "current_worker", SimpleNamespace(_task=play.tasks[0].block[0]))
        return hostvars

    return run


def test_each_source_is_recognised(read_hostvars):
    assert value_origins.is_inventory_value(read_hostvars(LINE), "dr1", NAME)
    assert not value_origins.is_inventory_value(read_hostvars(LINE), "dr1", "dsm_accept")
    assert not value_origins.is_inventory_value(read_hostvars(LINE), "unknown", NAME)
    assert not value_origins.is_inventory_value(read_hostvars(LINE, typed=LINE), "dr1", NAME)
    assert not value_origins.is_inventory_value(read_hostvars(LINE, facts=LINE), "dr1", NAME)
    included = read_hostvars(LINE)
    included._variable_manager.set_host_variable("dr1", NAME, True)
    assert not value_origins.is_inventory_value(included, "dr1", NAME)


def test_the_inventory_is_read_without_the_values_that_hide_it(read_hostvars):
    hostvars = read_hostvars({"a": 1, "b": 1}, typed={"a": 2}, facts={"b": 2})
    stored = value_origins.read_inventory_variables(hostvars, "dr1")
    assert (stored["a"], stored["b"]) == (1, 1)
    assert value_origins.list_extra_var_names(hostvars) == ["a"]
    assert value_origins._build_inventory_hostvars(hostvars)._loader is hostvars._loader, "it holds the vault passwords"
    assert (hostvars["dr1"]["a"], hostvars["dr1"]["b"]) == (2, 2)


@pytest.mark.parametrize("place", ["of_play", "of_task"])
@pytest.mark.parametrize("stored", [True, False])
def test_a_playbook_can_repeat_or_replace_a_line_of_the_inventory(read_hostvars, run_task, place, stored):
    hostvars = run_task(read_hostvars({NAME: stored, "dsm_accept": "STALE"}), **{place: LINE})
    assert not value_origins.task_has_inventory_value(hostvars, "dr1", NAME)
    assert value_origins.task_has_inventory_value(hostvars, "dr1", "dsm_accept")
    assert {NAME, "dsm_accept"}.intersection(value_origins.list_playbook_names(hostvars)) == {NAME}


def test_a_playbooks_value_does_not_count_if_the_host_has_another(read_hostvars, run_task):
    hostvars = run_task(read_hostvars({}, facts={NAME: False}), of_play=LINE)
    assert not value_origins.is_set_by_playbook(hostvars, "dr1", NAME)
    assert not value_origins.task_has_inventory_value(hostvars, "dr1", NAME)


def test_a_role_default_does_not_turn_a_line_of_the_inventory_into_a_decision(read_hostvars, monkeypatch, tmp_path):
    for part, text in {"defaults": f"{NAME}: false", "tasks": "- meta: noop"}.items():
        (tmp_path / part).mkdir()
        (tmp_path / part / "main.yml").write_text(text)
    hostvars = read_hostvars(LINE)
    data = {"hosts": "dr1", "roles": [str(tmp_path)]}
    play = Play.load(data, variable_manager=hostvars._variable_manager, loader=hostvars._loader)
    task = play.roles[0].get_task_blocks()[0].block[0]
    monkeypatch.setattr(worker, "current_worker", SimpleNamespace(_task=task))
    assert NAME in value_origins.list_playbook_names(hostvars)
    assert value_origins.task_has_inventory_value(hostvars, "dr1", NAME)


def test_a_value_that_cannot_be_compared_is_not_the_playbooks(read_hostvars, run_task, monkeypatch):
    class Locked:
        __hash__ = None

        def __eq__(self, other):
            raise AnsibleError("the vault is locked")

    hostvars = run_task(read_hostvars(LINE))
    monkeypatch.setattr(value_origins, "_read_playbook_variables", lambda manager, task: {NAME: Locked()})
    assert value_origins.task_has_inventory_value(hostvars, "dr1", NAME)


def test_a_host_without_facts_has_its_inventory_values(read_hostvars):
    hostvars = read_hostvars(LINE)
    hostvars._variable_manager._nonpersistent_fact_cache.clear()
    assert value_origins.is_inventory_value(hostvars, "dr1", NAME)


def test_templates_can_be_read_as_they_are_written(read_hostvars):
    assert value_origins.read_unevaluated_variables(read_hostvars({"a": "{{ b }}"}), "dr1")["a"] == "{{ b }}"
    assert value_origins.read_unevaluated_variables({"dr1": LINE}, "dr1") == {}


def test_only_the_inventorys_decisions_are_hidden(read_hostvars):
    hostvars = read_hostvars(LINE | {"dsm_keep": 3}, typed={"dsm_accept": "STALE"})
    known = value_origins.hide_inventory_decisions(hostvars, "dr1")
    assert dict(known).keys() == set(hostvars["dr1"]) - {NAME} and len(known) == len(hostvars["dr1"]) - 1
    assert (known["dsm_keep"], known["dsm_accept"], known.get(NAME)) == (3, "STALE", None)
    assert NAME not in known and "dsm_backup_id" not in known
    with pytest.raises(KeyError, match=NAME):
        known[NAME]


def test_this_release_of_ansible_has_the_expected_internals(read_hostvars, run_task):
    assert ansible_internals.check_internals(run_task(read_hostvars({}, typed=LINE))) == []


def remove_fact_cache(hostvars):
    hostvars._variable_manager = SimpleNamespace(
        extra_vars={}, _vars_cache={}, get_vars=hostvars._variable_manager.get_vars
    )
    return hostvars


def wrap(hostvars):
    """Return an object that has all the private attributes, whose meaning may have changed with its class."""
    proxy = UserDict(hostvars)
    vars(proxy).update(vars(hostvars))
    return proxy


@pytest.mark.parametrize("change", [wrap, dict, remove_fact_cache])
def test_a_line_in_the_inventory_never_counts_if_hostvars_has_changed(read_hostvars, run_task, change):
    real = run_task(read_hostvars(LINE))
    task_vars = dict(real.raw_get("dr1"))
    hostvars = change(real)
    assert Settings({**task_vars, "hostvars": hostvars}, lambda value: value).value_of_play(NAME) is False
    assert NAME not in value_origins.hide_inventory_decisions(hostvars, "dr1")
    assert value_origins.list_extra_var_names(hostvars) == value_origins.list_playbook_names(hostvars) == []
    assert value_origins.read_inventory_variables(hostvars, "dr1") == {}
    (reason,) = ansible_internals.check_internals(hostvars)
    assert reason.code == "ANSIBLE_UNSUPPORTED" and reason.is_hard and "2.16 to" in reason.message


CHANGES = {
    "no running task": (worker, "current_worker", None),
    "extra variables that cannot be replaced": (VariableManager, "extra_vars", property(lambda self: LINE)),
    "text that stays a template": (host_variables, "protect_from_templating", lambda text: text),
}


@pytest.mark.parametrize("change", CHANGES.values(), ids=CHANGES)
def test_every_other_change_is_reported(read_hostvars, run_task, monkeypatch, change):
    hostvars = run_task(read_hostvars({}))
    monkeypatch.setattr(*change)
    assert [reason.code for reason in ansible_internals.check_internals(hostvars)] == ["ANSIBLE_UNSUPPORTED"]


def test_the_main_process_has_no_playbook_variables(read_hostvars):
    assert value_origins.list_playbook_names(read_hostvars(LINE)) == []
    assert not value_origins.is_set_by_playbook(read_hostvars(LINE), "dr1", NAME)


@pytest.mark.parametrize(("series", "is_mismatch"), [((2, 21), False), ((2, 22), True)])
def test_masking_is_only_required_of_releases_that_have_it(read_hostvars, run_task, monkeypatch, series, is_mismatch):
    monkeypatch.setattr(masked_secrets, "_mask_registered", None)
    monkeypatch.setattr(tested_releases, "read_series", lambda: series)
    assert bool(ansible_internals.check_internals(run_task(read_hostvars({})))) is is_mismatch
