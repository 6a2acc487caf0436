# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A step whose commands a silent host would run is refused, with the variable that chooses another one."""

from __future__ import annotations

import pytest
from plan_sites import list_reruns, site

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.command_hosts import (
    list_silent_command_hosts,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal, Step
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules import setup_rules
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.registry import STEP_KINDS

STORE_IS_SILENT = {"silent": {"store1": {}}, "health_info": {"localhost": {}}}
ON_THE_STORE = {"dsm_control_host": "store1"}


def refusals(step, given, reports=STORE_IS_SILENT, stores=("store1",)):
    seen = site()._replace(silent_runners=list_silent_command_hosts(given, reports, stores))
    kind = STEP_KINDS[step]
    rules = [setup_rules.is_set_up, *setup_rules.SETUP_RULES.intersection(kind.rules)]
    return [refusal for rule in rules for refusal in rule(Goal("open", "d1"), Step(kind, "d1"), seen)]


@pytest.mark.parametrize(
    ("step", "given", "variables"),
    [
        ("isolate", ON_THE_STORE, {"dsm_control_host"}),
        ("lift_isolation", ON_THE_STORE, {"dsm_control_host"}),
        ("check_keys", ON_THE_STORE, {"dsm_control_host"}),
        ("redirect", ON_THE_STORE, {"dsm_control_host"}),
        ("accept", ON_THE_STORE, set()),
        ("redirect", {}, set()),
        ("isolate", {**ON_THE_STORE, "dsm_isolate_host": "firewall"}, set()),
        ("redirect", {"dsm_control_host": "spare1", "dsm_open_service_host": "store1"}, {"dsm_open_service_host"}),
        ("redirect", {"dsm_api_host": "store1"}, {"dsm_api_host"}),
    ],
)
def test_the_refusal_names_the_variable_that_has_chosen_the_host(step, given, variables):
    found = refusals(step, given)
    assert {refusal.subject for refusal in found} == variables
    for refusal in found:
        assert refusal.is_hard
        assert list_reruns(refusal) == [{refusal.subject: "OTHER-HOST"}]


def test_a_second_store_is_proposed():
    (refusal,) = refusals("isolate", ON_THE_STORE, stores=["store1", "store2"])
    assert list_reruns(refusal) == [{"dsm_control_host": "store2"}]


def test_a_host_that_has_missed_one_question_is_not_given_up():
    assert refusals("isolate", ON_THE_STORE, {"silent": {"store1": {}}, "health_info": {"store1": {}}}) == []
