# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules that hold for a step of a move, whichever goal has it."""

from __future__ import annotations

from typing import Any

import pytest
from plan_sites import HARD, Refused, offers, start, verdict, warning_of

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.event_log import EventLog
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.entry_wording import format_entry
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts import node_regions
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.goals.goal_rules import check_goal
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.messages import move_wording
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal, Plan, Step
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.planner import advance_goal, build_plan
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.replica_count import Keyspace, ReplicaLayout
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules import remedies
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import (
    NO_MAJORITY,
    RECOVERY,
    Backup,
    Cluster,
    Move,
    Node,
    ProductionGeneration,
    SealTarget,
    Site,
    Store,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.host_steps import RESET
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.member_steps import JOIN
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.store_steps import (
    BACK_UP,
    TAKE_LAST_BACKUP,
)

HOME, AWAY = frozenset({"a1", "a2", "a3"}), frozenset({"d1", "d2", "d3"})
ATTESTED = frozenset({"RETIRED_MEMBER"})
SALVAGE = Step(TAKE_LAST_BACKUP, cluster="old", after_backup=1)
WIPING = [Goal("prepare", "a1", accept=ATTESTED), Goal("expand", "a1", peer="d1", accept=ATTESTED)]


def away(up: frozenset[str] = HOME, **former: Any) -> Site:
    """Return a site after a failover, where these nodes of the former production have power again."""
    nodes = {name: Node(name, name, cluster="old" if name in HOME else "new") for name in sorted(up | AWAY)}
    copies = ReplicaLayout(dict.fromkeys(AWAY, "dc"), (Keyspace("keys", {"dc": 3}, AWAY),))
    clusters = {
        "old": Cluster("old", members=HOME, up=up, generation=1)._replace(**former),
        "new": Cluster("new", members=AWAY, up=AWAY, generation=2, purpose=RECOVERY, restored="b1", copies=copies),
    }
    store = Store(
        (Backup(1, "new", verified=True),), (ProductionGeneration(1, "old", HOME), ProductionGeneration(2, "new", AWAY))
    )
    return Site(nodes={**nodes, "n": Node("n", "n")}, clusters=clusters, store=store, service=AWAY)


def codes(planned: Plan) -> set[str]:
    return {one.code for one in planned.refusals}


@pytest.mark.parametrize("goal", WIPING)
def test_the_last_backup_comes_before_any_wipe(goal: Goal) -> None:
    planned = build_plan(goal, away())
    assert (planned.steps[:2], planned.refusals) == ((SALVAGE, Step(RESET, "a1", cluster="old")), ())


@pytest.mark.parametrize("goal", WIPING)
def test_if_it_fails_the_former_production_keeps_its_majority(goal: Goal) -> None:
    failed = advance_goal(goal, SALVAGE)
    assert codes(build_plan(failed, away())) == set()
    assert codes(build_plan(failed, away(HOME - {"a3"}))) == {"WRITES_MISSING"}
    assert codes(build_plan(goal, away(frozenset({"a1"}), state=NO_MAJORITY))) == {"WRITES_MISSING"}


def test_a_move_whose_last_backup_has_failed_wipes_nothing() -> None:
    goal = advance_goal(Goal("move", hosts=tuple(sorted(HOME)), accept=ATTESTED), SALVAGE)
    assert codes(build_plan(goal, away())) == {"WRITES_MISSING"}


def test_nobody_is_sent_to_reinstall_a_host_without_a_word_of_its_last_backup() -> None:
    site = away()
    site.clusters["new"] = site.clusters["new"]._replace(release="5.5")
    site.nodes["a1"] = site.nodes["a1"]._replace(release="5.4")
    planned = build_plan(WIPING[0], site)
    assert "VERSION" in codes(planned) and "save_former_production" in warning_of(planned)


def test_the_last_backup_by_itself_needs_a_former_production_with_a_majority() -> None:
    assert build_plan(Goal("save_former"), away()).steps == (SALVAGE,)
    assert codes(build_plan(Goal("save_former"), away(frozenset({"a1"}), state=NO_MAJORITY))) == {"NO_HEALTHY_MEMBER"}


def test_a_running_node_is_replaced_after_a_repair_and_only_if_the_copies_are_known() -> None:
    site, goal = away(frozenset()), Goal("replace", "n", broken_node="d3", accept=frozenset({"IS_IT_OFF"}))
    del site.clusters["old"]
    steps = [one.kind.name for one in build_plan(goal, site).steps]
    assert steps.index("join") < steps.index("repair") < steps.index("remove")
    site.clusters["new"] = site.clusters["new"]._replace(copies=None)
    assert "COPIES_UNKNOWN" in codes(build_plan(goal, site))


def test_a_run_knows_before_the_join_that_both_sites_may_become_equal() -> None:
    site, goal = away(), Goal("move", hosts=tuple(sorted(HOME)))
    site.clusters["new"] = site.clusters["new"]._replace(members=AWAY | {"a1", "a2"})
    assert move_wording.warn_of_equal_sites(goal, site, Plan((Step(BACK_UP, cluster="new"),))) == ""
    assert "MAY BE EQUAL" in format_entry(
        move_wording.warn_of_equal_sites(goal, site, Plan((Step(JOIN, "a3", cluster="new"),)))
    )
    site.clusters["new"] = site.clusters["new"]._replace(members=AWAY | HOME)
    assert "ARE EQUAL" in format_entry(move_wording.warn_of_equal_sites(goal, site, Plan(())))


@pytest.mark.parametrize(
    ("goal", "home_nodes", "production", "at_home"),
    [
        ("replace", (), {}, True),
        ("replace", (), {"backup": "b1"}, False),
        ("replace", (), {"backup": "b1", "home": True}, True),
        ("replace", ("a1",), {}, False),
        ("open", (), {}, False),
        ("open", ("n",), {"backup": "b1"}, True),
    ],
)
def test_the_site_of_a_node(goal: str, home_nodes: tuple[str, ...], production: dict[str, Any], at_home: bool) -> None:
    log = EventLog({"accepted_fingerprint": "c", "generations": [{"fingerprint": "c", **production}]})
    assert node_regions.is_at_home(goal, ["n"], home_nodes, log) is at_home


def test_commands_for_the_dr_site_only_lead_home_if_they_depend_on_the_host() -> None:
    assert node_regions.check_redirection_home("a1", {"a1": ["lead", "a1"], "d1": ["lead", "d1"]}) == []
    assert (
        node_regions.check_redirection_home("a1", {"a1": ["to-madrid"], "d1": ["to-madrid"]})[0].code
        == "REDIRECTS_AWAY"
    )


def test_an_earlier_last_backup_is_renewed_and_is_not_enough_if_that_fails() -> None:
    site = away(HOME - {"a3"})
    site = site._replace(
        store=site.store._replace(backups=(*site.backups, Backup(2, "old", verified=True, is_last=True)))
    )
    again = SALVAGE._replace(after_backup=2)
    assert build_plan(WIPING[0], site).steps[0] == again
    assert build_plan(Goal("save_former"), site).steps == (again,)
    assert codes(build_plan(advance_goal(WIPING[0], again), site)) == {"WRITES_MISSING"}


def test_clients_can_be_redirected_without_the_dr_node() -> None:
    site = away(frozenset())
    del site.nodes["d1"]
    (refusal,) = build_plan(Goal("open", "d1"), site).refusals
    assert offers(refusal.ways, [start("d1"), remedies.open_service("d2", dsm_dr_host="d2").command])


def test_a_survivor_is_not_wiped_for_a_recovery_while_another_one_lists_it() -> None:
    site = away(frozenset())
    del site.nodes["d3"], site.clusters["old"]
    site.clusters["new"] = site.clusters["new"]._replace(state=NO_MAJORITY, listed=AWAY)
    overrides = frozenset({"STRANDED_MEMBER", "NO_BACKUP", "WAS_OPENED:new", "WRITES_MISSING:new"})
    planned = build_plan(Goal("fail_over", "d1", accept=overrides), site._replace(service=frozenset()))
    assert verdict(planned.refusals) == [
        Refused("STILL_LISTED", "d1", HARD, remedies.power_off("d2", remedies.OTHERWISE))
    ]


# -- the release of a node that joins ----------------------------------------------------------------------------------


def with_empty_home() -> Site:
    """Return a site after a failover whose home nodes are empty, and do not tell their release."""
    site = away(frozenset())
    nodes = {**site.nodes, **{name: Node(name, name, reports_release=False) for name in HOME}}
    return site._replace(nodes=nodes, clusters={"new": site.clusters["new"]._replace(release="5.4")})


def unknown_releases(goal: Goal, site: Site) -> set[str]:
    return {one.subject for one in build_plan(goal, site).refusals if one.code == "VERSION_UNKNOWN" and not one.is_hard}


def test_a_move_asks_about_each_unknown_release_before_its_first_stage() -> None:
    first_stage = Goal("move", hosts=tuple(sorted(HOME)), redirect_clients=False, accepted_by_person=False)
    assert unknown_releases(first_stage, with_empty_home()) == HOME


def test_a_release_that_was_seen_before_the_wipe_counts_for_that_machine() -> None:
    hosts = tuple(sorted(HOME))
    seen = frozenset({SealTarget("a1", "5.4"), SealTarget("a2", "5.2"), SealTarget("exchanged since", "5.4")})
    site = with_empty_home()._replace(move=Move(hosts, machines=seen))
    assert unknown_releases(Goal("move", hosts=hosts), site) == {"a2", "a3"}


@pytest.mark.parametrize(("purpose", "asked"), [(RECOVERY, set()), (None, {"a1"})])
def test_only_a_recovered_production_grows_without_that_question(purpose: Any, asked: set[str]) -> None:
    site = with_empty_home()
    site.clusters["new"] = site.clusters["new"]._replace(purpose=purpose)
    assert unknown_releases(Goal("expand", "a1", peer="d1"), site) == asked


# -- a move that is half done ------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("seen", "continues"),
    [
        ({"service": HOME}, True),
        ({"service": frozenset({"a1"})}, True),
        ({"service": AWAY}, False),
        ({"service": HOME | {"d1"}}, False),
        ({"service": HOME, "service_answers": True}, False),
        ({"service": HOME, "is_balanced": True}, False),
        ({"service": HOME | AWAY, "is_balanced": True}, False),
    ],
)
def test_an_unconfirmed_move_continues_only_if_clients_are_seen_at_home(seen: dict[str, Any], continues: bool) -> None:
    nodes = {name: Node(name, name, cluster="new") for name in sorted(HOME | AWAY)}
    production = away().clusters["new"]._replace(members=HOME | AWAY, up=HOME | AWAY)
    site = away()._replace(nodes=nodes, clusters={"new": production}, **seen)
    goal = Goal("move", hosts=tuple(sorted(HOME)), accepted_by_person=False, only_if_served=True)
    assert [one.code for one in check_goal(goal, site)] == ([] if continues else ["CLIENTS_ELSEWHERE"])
    assert not check_goal(goal._replace(only_if_served=False), site)


@pytest.mark.parametrize(
    ("members", "told"),
    [
        (AWAY | {"a1"}, "A failback is in progress: 1 node at the home site, 3 at the DR site."),
        (AWAY | HOME, "3 nodes at the home site, 3 at the DR site. Losing either site will stop writes."),
        (HOME, "All production nodes are at the home site."),
    ],
)
def test_people_are_told_how_far_a_move_has_come(members: frozenset[str], told: str) -> None:
    site = away()
    site.clusters["new"] = site.clusters["new"]._replace(members=members)
    assert move_wording.describe_unfinished_move(site) == []
    (state,) = move_wording.describe_unfinished_move(site._replace(move=Move(tuple(HOME))))
    assert state.endswith(told)
