# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the planner does with a node that its own firewall isolates."""

from __future__ import annotations

from typing import Any

import pytest
from plan_sites import backup, empty_recovery, production, recovery, site, with_host

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution import node_lists
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.run_facts import (
    ObservedRun,
    RunSettings,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.client_facts import explain_client_reach
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal, Step
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.planner import build_plan
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import InventoryHost, Site
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.service_steps import REDIRECT

FAIL_OVER = Goal("fail_over", "d1")


def firewalled(seen: Site, rules: str | None, host: str = "d1") -> Site:
    return with_host(seen, host, isolated=True, uses_firewall=True, firewall=rules)


def steps(goal: Goal, seen: Site) -> list[str]:
    return [step.kind.name for step in build_plan(goal, seen).steps]


def run(goal: Goal, seen: Site, **given: Any) -> ObservedRun:
    hosts = [InventoryHost(name, address=f"{name}.test") for name in (*seen.nodes, *seen.silent)]
    return ObservedRun(goal, seen, hosts, {"ledger": {}, "cluster_info": {}}, RunSettings(**given))


@pytest.mark.parametrize("rules", ["holds", "broken", None])
def test_each_run_isolates_an_empty_node_itself_and_once(rules: str | None) -> None:
    seen = firewalled(site(backups=[backup()], empty="d1"), rules)
    assert steps(FAIL_OVER, seen) == ["isolate", "create", "restore", "check_keys"]


@pytest.mark.parametrize("rules", ["broken", None])
def test_a_note_without_rules_is_no_isolation(rules: str | None) -> None:
    seen = firewalled(site(recovery()), rules)
    assert explain_client_reach(seen.clusters["rec"], seen) == "cannot confirm that d1 is isolated"


def test_no_backup_is_restored_while_the_rules_are_missing() -> None:
    seen = site(empty_recovery(is_own=True), backups=[backup()])
    assert [refusal.code for refusal in build_plan(FAIL_OVER, firewalled(seen, "broken")).refusals] == [
        "ISOLATION_UNPROVED"
    ]
    assert not build_plan(FAIL_OVER, firewalled(seen, "holds")).refusals


def test_a_recovery_lets_through_what_could_join_it_but_no_node_of_production() -> None:
    seen = site(production(), recovery("d1 s1"), empty="p3 s2", silent="s1 s3")
    assert node_lists.build_firewall_arguments(run(FAIL_OVER, seen), "d1")["peers"] == ["s1.test", "s2.test"]
    assert node_lists.build_firewall_arguments(run(Goal("expand", "s2", peer="d1"), seen), "s2")["peers"] == [
        "d1.test",
        "s1.test",
    ]
    assert node_lists.build_firewall_arguments(run(Goal("rehearse", "s2"), seen), "s2")["peers"] == []


@pytest.mark.parametrize(
    ("rules", "check_mode", "renewed"), [("holds", False, ["d1"]), ("broken", False, []), ("holds", True, [])]
)
def test_only_rules_that_hold_are_renewed(rules: str, check_mode: bool, renewed: list[str]) -> None:
    seen = firewalled(site(recovery(), backups=[backup()]), rules)
    found = node_lists.list_firewalls_to_renew(run(FAIL_OVER, seen, check_mode=check_mode), build_plan(FAIL_OVER, seen))
    assert [firewall["host"] for firewall in found] == renewed


@pytest.mark.parametrize(
    ("by_tasks", "service", "last"), [(True, "d1", "announce"), (False, "d1", "join"), (True, "", "join")]
)
def test_only_task_files_add_a_member_and_only_for_clients_that_are_there(
    by_tasks: bool, service: str, last: str
) -> None:
    seen = site(recovery(keys_proved=True), empty="s1", service=service, redirects_by_tasks=by_tasks)
    assert steps(Goal("expand", "s1", peer="d1"), seen)[-1] == last


@pytest.mark.parametrize(("held", "expected"), [(["203.0.113.60"], "203.0.113.60"), ([], "")])
def test_clients_are_led_to_a_virtual_address_only_if_a_node_holds_it(held: list[str], expected: str) -> None:
    reports: Any = {"ledger": {}, "cluster_info": {"d1": {"host": {"addresses": ["203.0.113.11", *held]}}}}
    hosts = [InventoryHost("d1", service_address="203.0.113.60")]
    opening = ObservedRun(Goal("open", "d1"), site(recovery()), hosts, reports, RunSettings())
    step = Step(REDIRECT, "d1", nodes=frozenset({"d1"}))
    assert node_lists.build_redirection_nodes(opening, step)["virtual_address"] == expected


@pytest.mark.parametrize(
    ("has_parts", "accepted", "is_repeated"), [(True, "", True), (False, "", False), (True, "REDIRECT_FAILED", False)]
)
def test_an_unfinished_redirection_is_repeated(has_parts: bool, accepted: str, is_repeated: bool) -> None:
    seen = site(recovery(keys_proved=True), service="d1", redirection_has_parts=has_parts)
    goal = Goal("open", "d1", accept=frozenset({accepted}))
    assert steps(goal, with_host(seen, "d1", is_redirecting=True)).count("redirect") == is_repeated


@pytest.mark.parametrize(("has_store", "expected"), [(True, ["p1", "p2", "p3"]), (False, ["p1", "p2", "p3", "s1"])])
def test_the_former_members_leave_the_service_even_without_a_store(has_store: bool, expected: list[str]) -> None:
    seen = site(recovery("d1 d2"), silent="p1 p2 p3 s1 d2")
    reports: Any = {"ledger": {}, "cluster_info": {}}
    opening = ObservedRun(
        Goal("open", "d1"), seen if has_store else seen._replace(store=None), [], reports, RunSettings()
    )
    leaving = node_lists.build_redirection_nodes(opening, Step(REDIRECT, "d1", nodes=frozenset({"d1"})))["leaving"]
    assert [node["name"] for node in leaving] == expected
