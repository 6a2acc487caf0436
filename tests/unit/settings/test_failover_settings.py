# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Readiness reads every setting that a failover reads."""

from __future__ import annotations

import pytest
from ansible.errors import AnsibleUndefinedVariable

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings import variables
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import failover_settings
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.setting_lookup import Settings

pytestmark = pytest.mark.usefixtures("without_inventory_decisions")
CHECKED = sorted({*failover_settings.OF_GOALS, *failover_settings.OF_STEPS, *failover_settings.DISPENSABLE})
UNDEFINED = "{{ gone }}"


def evaluate(value):
    if value == UNDEFINED:
        raise AnsibleUndefinedVariable("'gone' is undefined")
    return value


def check(goal, play_host, of_play=(), **of_hosts):
    hostvars = {host: of_hosts.get(host, {}) for host in ("localhost", "n1", "dr1", "s1", "store")}
    groups = {"dsm_nodes": ["n1"], "dsm_dr_nodes": ["dr1"], "dsm_spare_nodes": ["s1"], "dsm_store": ["store"]}
    known = {**hostvars[play_host], **dict(of_play), "hostvars": hostvars, "groups": groups}
    settings = Settings({**known, "inventory_hostname": play_host}, evaluate, evaluate)
    params = {"goal": goal, "host": "", "after": {}}
    return failover_settings.check_plan_settings(params, settings, play_host, ["n1", "dr1", "s1"], "store")


@pytest.mark.parametrize("name", CHECKED)
def test_a_failover_and_readiness_both_name_an_undefined_reference(name):
    holder = {"store" if variables.BY_NAME[name].scope is variables.VariableScope.STORE else "dr1": {name: UNDEFINED}}
    assert f"{name} refers to gone" in str(check("open", "dr1", **holder))
    assert list(check("status", "store", **holder).of_readiness) == [name]


def test_wrong_types_count_and_other_settings_do_not():
    wrong = {"dsm_prefix": "/24", "dsm_start_timeout": "1M", "dsm_tries": False, "dsm_probe_port": UNDEFINED}
    found = check("status", "store", dr1=wrong, s1={"dsm_keep_wiped_days": "30d"}).of_readiness
    assert set(found) == {"dsm_prefix", "dsm_start_timeout", "dsm_keep_wiped_days"}


def test_the_target_of_any_host_counts_unless_the_play_has_one():
    broken, readable = {"dsm_target_data_loss": UNDEFINED}, {"dsm_target_data_loss": "2h"}
    assert list(check("open", "dr1", dr1=readable, store=broken).of_goal) == ["dsm_target_data_loss"]
    assert not check("open", "dr1", readable, store=broken).of_goal
    assert not check("open", "dr1", dr1=readable, localhost=broken).of_goal
