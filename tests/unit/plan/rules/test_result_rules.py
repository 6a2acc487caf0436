# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A goal counts as reached only if the run has observed it, and no goal shrinks production unasked."""

from __future__ import annotations

from plan_sites import (
    HARD,
    IN_WORDS,
    RECORDED,
    Refused,
    accepted_recovery,
    cases,
    list_reruns,
    names,
    production,
    recovery,
    site,
    verdict,
)

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import build_rerun
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import DELAY
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.goals.result_rules import (
    check_expanded_size,
    check_result,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal, Step
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.planner import build_plan
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules import remedies
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import Store
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.service_steps import ENABLE_BACKUPS

OPENED = Goal("open", "d1", done=(Step(ENABLE_BACKUPS, "d1"),))


@cases(
    "store code advice",
    {
        "silent": (None, "STORE_UNREADABLE", "start the store"),
        "damaged": (Store(accepted=RECORDED, log_is_damaged=True), "LEDGER_BROKEN", "fortanix_dsm.verify_backups."),
        "read-only": (Store(accepted=RECORDED, problem="read-only"), "STORE_NOT_WRITABLE", "repair the store's disk"),
        "not mounted": (Store(), "OTHER_STORE", "mount the store's disk"),
    },
)
def test_a_failover_whose_first_backup_is_not_stored_fails(store, code, advice):
    seen = site(accepted_recovery(), service="d1", store=store)
    planned = build_plan(OPENED, seen)
    assert not planned.steps and verdict(planned.refusals) == [Refused(code, "store", DELAY, build_rerun())]
    assert advice in planned.refusals[0].remedy
    assert list_reruns(planned.refusals[0]) == [{}]
    assert not build_plan(OPENED._replace(accept=names(code)), seen).refusals


def test_no_first_backup_is_missed_that_is_there_or_was_not_asked_for():
    seen = site(accepted_recovery(), store=None)
    assert check_result(OPENED, site(accepted_recovery(makes_backups=True))) == []
    assert check_result(OPENED._replace(accepted_by_person=False), seen) == []
    assert check_result(OPENED._replace(kind="fail_over"), seen) == []
    without = seen._replace(unset=names("dsm_recovery_sources"))
    assert check_result(OPENED._replace(accept=names("TEMPLATE_MISSING")), without) == []


def test_a_declaration_has_to_be_in_the_event_log():
    declare = Goal("declare", "d1")
    assert check_result(declare, site(production())) == []
    for store, code in ((None, "STORE_UNREADABLE"), (Store(accepted=RECORDED, problem="full"), "STORE_NOT_WRITABLE")):
        refusals = check_result(declare, site(accepted_recovery(), store=store))
        assert verdict(refusals) == [Refused(code, "store", DELAY, IN_WORDS)]


@cases(
    "goal",
    {"replace": (Goal("replace", "p2", broken_node="p2"),), "move": (Goal("move", hosts=("p1", "p2", "p3")),)},
)
def test_a_wanted_member_that_is_down_is_no_success(goal):
    assert check_result(goal, site(production())) == []
    refusals = check_result(goal, site(production(down="p2")))
    assert verdict(refusals) == [Refused("NOT_SERVING", "p2", HARD, remedies.check_pods("p2"))]
    assert check_result(goal._replace(kind="prepare"), site(production(down="p2"))) == []


@cases(
    "goal members is_asked",
    {
        "a member as the new node": (Goal("replace", "p2", broken_node="p3"), "p1 p2 p3", True),
        "the same after an interruption": (Goal("replace", "p2", broken_node="p3"), "p1 p2", True),
        "the new node has joined before": (Goal("replace", "p4", broken_node="p3"), "p1 p2 p3 p4", False),
        "an empty host": (Goal("replace", "d1", broken_node="p3"), "p1 p2 p3", False),
        "a move that only drops a dead node": (
            Goal("move", hosts=("p1", "p2"), dead_nodes=names("p3")),
            "p1 p2 p3",
            True,
        ),
    },
)
def test_production_keeps_three_members_unless_a_person_accepts_fewer(goal, members, is_asked):
    seen = site(production(members, down="p3"), service="p1", silent="p3", empty="d1")
    risks = [refusal.risk for refusal in build_plan(goal, seen).refusals if refusal.code == "BELOW_MINIMUM"]
    assert risks == [DELAY] * is_asked


def test_after_a_failed_redirection_only_a_recovery_that_serves_grows():
    goal = Goal("expand", "d2", only_if_served=True)
    assert build_plan(goal, site(accepted_recovery(), service="d1", empty="d2")).steps
    planned = build_plan(goal, site(recovery(), isolated="d1", empty="d2"))
    assert not planned.steps and not planned.refusals


def test_a_cluster_that_is_missing_is_left_to_the_goal():
    for goal in (OPENED, Goal("replace", "d1", broken_node="p3")):
        assert check_result(goal, site(empty="d1")) == []


def test_an_expansion_does_not_end_below_its_target_unasked():
    goal, serving = Goal("expand", "d1"), site(accepted_recovery(), service="d1")
    (refusal,) = check_expanded_size(goal, serving)
    assert (refusal.code, refusal.subject, refusal.risk) == ("TOO_FEW_NODES", accepted_recovery().name, DELAY)
    assert "1 of 3 nodes" in refusal.message and "fortanix_dsm.expand_cluster" in refusal.remedy
    for same in ({"only_if_served": True}, {"accept": names("TOO_FEW_NODES:other")}):
        assert check_expanded_size(goal._replace(**same), serving) == [refusal]
    for other in (
        {"accept": names(refusal.token)},
        {"only_checks": True},
        {"wanted_size": 1},
        {"kind": "open"},
        {"peer": "d1"},
    ):
        assert check_expanded_size(goal._replace(**other), serving) == []
    without_clients = site(recovery(), isolated="d1")
    assert check_expanded_size(goal, without_clients)
    assert not check_expanded_size(goal._replace(only_if_served=True), without_clients)
