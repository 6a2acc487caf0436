# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A preparation can be abandoned at any point, and a join that no run has recorded is derived from the members."""

from __future__ import annotations

import itertools

import pytest
from model.answers import observe
from model.follower import End, follow
from model.manual import Operator
from model.search import AWAY, OPEN, SAVED
from model.test_new_members import REPAIRED, list_steps, list_tokens, play
from model.world import JOIN_FAILS_LATE, JOIN_UNRECORDED, POD_FAILS, PRODUCTION, World

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.messages.goal_results import build_goal_result
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.planner import build_plan
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.common import (
    update_site_cluster,
    update_site_node,
)

BACK_OUT = "back out d1"
GUEST = "prepare d1 cut after join_as_guest"
#: The ways in which a preparation can stop
STOPPED = (
    *(f"prepare d1 cut after {step}" for step in ("join_as_guest", "back_up", "remove")),
    *(f"{failure}; prepare d1; {REPAIRED}" for failure in (JOIN_FAILS_LATE, JOIN_UNRECORDED)),
)


def list_events(world: World, node: str) -> list[str]:
    return [event.kind for event in world.stores["store"].log.chain if event.subject == node]


@pytest.mark.parametrize("stopped", STOPPED)
def test_a_back_out_can_be_interrupted_after_each_step_and_the_advice_leads_on(stopped: str) -> None:
    before = play(stopped).world
    for steps in itertools.count(1):
        cut = play(f"{BACK_OUT} cut after {steps}", before)
        assert follow(cut.world, Operator(frozenset())).end is End.PROTECTED
        ended = play(BACK_OUT, cut.world)
        assert ended.result == "done", ended.refusals
        assert ended.world.clusters["c1"].members == set(PRODUCTION)
        assert (ended.world.hosts["d1"].cluster, ended.world.hosts["d1"].left_token) == ("", False)
        assert ended.world.stores["store"].backups == before.stores["store"].backups
        assert ended.world.stores["store"].log.folded["guests"] == []
        if cut.result == "done":
            assert list_steps(ended) == []
            break


@pytest.mark.parametrize(
    ("story", "node"), [("write", "a1"), (AWAY, "d1"), (f"{SAVED}; move to d1,d2,s1 cut after join d1", "d1")]
)
def test_a_regular_member_is_never_backed_out(story: str, node: str) -> None:
    refused = play(f"{story}; back out {node} accepting NODE_IN_PRODUCTION")
    assert (list_tokens(refused)[:1], list_steps(refused)) == ([f"NODE_IN_PRODUCTION:{node}"], [])


@pytest.mark.parametrize("use", ["rehearse d1 cut after restore", "fail_over d1"])
def test_a_cluster_that_did_not_come_from_the_join_is_left_alone(use: str) -> None:
    ended = play(f"{SAVED}; {use}; {BACK_OUT}")
    assert (ended.result, list_steps(ended), ended.world.hosts["d1"].cluster) == ("done", [], "c2")


@pytest.mark.parametrize(("story", "is_asked"), [(GUEST, True), (STOPPED[-1], True), ("prepare d1", False)])
def test_the_operator_checks_etcd_after_a_back_out_that_changed_something(story: str, is_asked: bool) -> None:
    ended = play(f"{story}; {BACK_OUT}")
    fields = build_goal_result(Goal("back_out", "d1", done=ended.steps), observe(ended.world))
    assert any("etcdctl member list" in str(step) for step in fields.next) is is_asked


def test_a_guest_stays_while_production_has_no_quorum() -> None:
    refused = play(f"{GUEST}; power lost at A; {BACK_OUT}")
    assert (refused.result, list_steps(refused)) == ("refused", [])


@pytest.mark.parametrize("host", ["d1", "d2"])
def test_no_token_is_deleted_while_a_join_is_running(host: str) -> None:
    site = observe(play(f"{JOIN_UNRECORDED}; prepare d1").world)
    site = update_site_node(site, site.nodes[host]._replace(is_joining=True, join_is_running=True))
    planned = build_plan(Goal("back_out", "d1"), site)
    assert [(refusal.token, refusal.is_hard) for refusal in planned.refusals] == [(f"OPERATION_CONFLICT:{host}", True)]
    assert [step.kind.name for step in planned.steps] == ["delete_join_token"]


def test_a_join_that_is_finished_by_a_rerun_needs_no_record_of_its_own() -> None:
    site = observe(play(f"{JOIN_UNRECORDED}; prepare d1").world)
    site = update_site_node(site, site.nodes["d1"]._replace(is_joining=True))
    assert [step.kind.name for step in build_plan(Goal("prepare", "d1"), site).steps[:2]] == [
        "join_as_guest",
        "back_up",
    ]


def test_an_unreachable_guest_stays_while_it_may_still_be_joining() -> None:
    site = observe(play(f"{GUEST}; power lost at B").world)
    site = update_site_cluster(site, site.clusters["c1"]._replace(changing=frozenset({"d1"})))
    planned = build_plan(Goal("back_out", "d1"), site)
    assert (planned.steps, [refusal.token for refusal in planned.refusals]) == ((), ["NODE_UNREADABLE:d1"])


def test_a_node_that_was_prepared_for_a_former_production_is_a_guest_before_it_is_labelled() -> None:
    world = play(f"{SAVED}; power lost at A; {OPEN}; {JOIN_UNRECORDED}; prepare d2").world
    unlabelled = world.with_cluster("c2", world.clusters["c2"]._replace(guests=frozenset()))
    assert observe(unlabelled).clusters["c2"].guests == {"d2"}


def test_an_unreachable_guest_is_removed_at_once_and_wiped_when_it_returns() -> None:
    removed = play(f"{GUEST}; power lost at B; {BACK_OUT}")
    assert (list_steps(removed), list_tokens(removed)) == (["delete_join_token", "remove"], ["NODE_UNREADABLE:d1"])
    wiped = play(f"power back at B; {BACK_OUT}", removed.world)
    assert (wiped.result, wiped.world.hosts["d1"].cluster) == ("done", "")


@pytest.mark.parametrize(
    ("stopped", "rerun"), [(GUEST, BACK_OUT), ("prepare d1 cut after back_up", "prepare d1")], ids=["again", "prepare"]
)
def test_a_back_out_does_not_wait_for_the_store_and_is_recorded_later(stopped: str, rerun: str) -> None:
    unrecorded = play(f"{stopped}; store dies; {BACK_OUT}")
    assert (list_tokens(unrecorded), unrecorded.world.hosts["d1"].cluster) == (["STORE_UNREADABLE:store"], "")
    recorded = play(f"store returns; {rerun}", unrecorded.world)
    assert recorded.result == "done"
    assert list_events(recorded.world, "d1") == ["set_aside", "joined", "removed", "set_aside"]


@pytest.mark.parametrize("failure", [JOIN_FAILS_LATE, POD_FAILS["d1"]])
def test_backups_taken_while_dsm_did_not_work_on_the_node_do_not_prepare_it(failure: str) -> None:
    world = play("prepare d2").world._replace(failing=frozenset({failure, JOIN_UNRECORDED}))
    prepared = play(f"prepare d1; backup of a1; ship; {BACK_OUT}; {REPAIRED}; prepare d1", world)
    assert "join_as_guest" in list_steps(prepared)
    assert list_events(prepared.world, "d1").count("joined") == 1


def test_a_failed_join_that_is_backed_out_does_not_vouch_for_a_rotated_key() -> None:
    world = play(f"prepare d1; key rotated; {JOIN_FAILS_LATE}; prepare d1; {BACK_OUT}; backup of a1; ship").world
    assert not world.hosts["d1"].seal_target.is_in(observe(world).backups[-1].may_open_on)


@pytest.mark.parametrize("meanwhile", ["write", "backup of {member}; ship"])
@pytest.mark.parametrize(
    ("before", "command", "node", "member", "kind"),
    [
        ("write", "prepare d1", "d1", "a1", "joined"),
        ("prepare d1; key rotated", "prepare d1", "d1", "a1", "joined"),
        (SAVED, "replace a3 by s1", "s1", "a1", "expanded"),
        (f"{SAVED}; power lost at A; {OPEN}", "expand s1 with d1", "s1", "d1", "expanded"),
        (AWAY, "join at a1,a2,a3 accepting RETIRED_MEMBER", "a1", "d1", "expanded"),
    ],
)
def test_a_rerun_records_the_join_once(before, command, node, member, kind, meanwhile) -> None:
    died = play(f"{before}; {JOIN_UNRECORDED}; {command}; {REPAIRED}; {meanwhile.format(member=member)}")
    joined_at = died.world.hosts[node].joined_at
    ended = play(f"{command}; {command}", died.world)
    assert ended.result == "done", ended.refusals
    chain = ended.world.stores["store"].log.chain
    of_the_join = [event for event in chain if event.subject == node and event.data.get("joined_at") == joined_at]
    assert [(event.kind, event.data["platform_id"]) for event in of_the_join] == [(kind, f"SN-{node}")]
