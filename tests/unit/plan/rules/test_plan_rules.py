# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules about facts that the model of the search does not have: labels, space, and small clusters."""

from __future__ import annotations

import pytest
from model.answers import Tried, observation
from model.story import tell
from model.test_known import LEFT_AS_IT_IS
from model.world import beginning

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import parse_utc_time
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.backup_time import BackupTime
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.goals.registry import GOALS
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.messages import plan_wording
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.planner import build_plan
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.replica_count import ReplicaLayout
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import NEVER, InventoryHost, Site
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.member_steps import JOIN, REMOVE
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.registry import STEP_KINDS
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.service_steps import REDIRECT


def after(story: str) -> Site:
    world = beginning()
    for text in filter(None, story.split("; ")):
        world = tell(world, text).world or world
    return observation(world, "store", Tried(copies=True)).site


def codes(goal: Goal, site: Site) -> list[str]:
    return [one.code for one in build_plan(goal, site).refusals]


def test_a_node_without_a_label_does_not_join_nodes_that_have_one() -> None:
    site = after("")
    site = site._replace(
        nodes={name: node._replace(inventory=InventoryHost(name)) for name, node in site.nodes.items()}
    )
    labelled = site._replace(clusters={"c1": site.clusters["c1"]._replace(datacenters=frozenset({"paris"}))})
    assert codes(Goal("prepare", "d1"), site) == []
    assert codes(Goal("prepare", "d1"), labelled) == ["DATACENTER_MISSING"]
    named = {
        name: node._replace(inventory=InventoryHost(name, datacenter="paris")) for name, node in site.nodes.items()
    }
    assert codes(Goal("prepare", "d1"), labelled._replace(nodes=named)) == []


def while_joining(site: Site, host: str, state: str, listed: str, guest: bool = False) -> Site:
    """Return the site with a join on a host, which has this state on its disk. ``listed``: "", "down" or "up"."""
    node = site.nodes[host]._replace(is_joining=True, cluster=state)
    cluster = site.clusters["c1"]
    if listed:
        cluster = cluster._replace(
            members=cluster.members | {node.name},
            up=cluster.up | ({node.name} if listed == "up" else set()),
            changing=frozenset({node.name} if listed == "down" else ()),
            guests=frozenset({node.name} if guest else ()),
        )
    return site._replace(nodes=site.nodes | {host: node}, clusters={"c1": cluster})


STAGES_OF_A_JOIN = [("", ""), ("unknown, on d1", ""), ("unknown, on d1", "down"), ("c1", "down"), ("c1", "up")]


@pytest.mark.parametrize(("state", "listed"), STAGES_OF_A_JOIN)
@pytest.mark.parametrize(
    ("goal", "steps"),
    [
        (Goal("prepare", "d1"), ["join_as_guest", "back_up", "ship", "verify", "remove", "reset"]),
        (Goal("expand", "d1", peer="a1"), ["join"]),
    ],
    ids=["prepare", "expand"],
)
def test_an_unfinished_join_is_finished_first(goal: Goal, steps: list[str], state: str, listed: str) -> None:
    planned = build_plan(goal, while_joining(after(""), "d1", state, listed, guest=goal.kind == "prepare"))
    assert planned.refusals == ()
    assert [step.kind.name for step in planned.steps if step.kind.name in steps] == steps
    assert planned.steps[0].kind.name == steps[0]


def test_a_guest_that_stays_down_joins_again_when_a_person_gives_it_up() -> None:
    site = while_joining(after(""), "d1", "c1", "down", guest=True)
    site = site._replace(nodes=site.nodes | {"d1": site.nodes["d1"]._replace(is_joining=False)})
    assert codes(Goal("prepare", "d1"), site) == ["OTHER_NODE_DOWN"]
    planned = build_plan(Goal("prepare", "d1", dead_nodes=frozenset({"d1"})), site)
    names = [step.kind.name for step in planned.steps if step.kind.name != "record_members"]
    assert names == ["remove", "reset", "join_as_guest", "back_up", "ship", "verify", "remove", "reset"]
    assert planned.refusals == ()


@pytest.mark.parametrize(
    "goal", [Goal("prepare", "d1"), Goal("replace", "d1", broken_node="a3")], ids=lambda goal: goal.kind
)
def test_the_host_of_a_goal_has_to_respond_even_if_it_was_given_up(goal: Goal) -> None:
    assert codes(goal._replace(dead_nodes=frozenset({"d1"})), after("d1 dies")) == ["NODE_UNREADABLE"]


def test_a_node_that_joins_to_stay_does_not_become_a_guest() -> None:
    planned = build_plan(Goal("prepare", "d1"), while_joining(after(""), "d1", "c1", "up"))
    assert planned.refusals and "join_as_guest" not in [step.kind.name for step in planned.steps[:1]]


def test_a_backup_that_does_not_fit_is_refused_before_anything_changes() -> None:
    site = after("prepare d1; power lost at A")
    assert site.store
    large = site.store._replace(backups=tuple(one._replace(size=100) for one in site.backups))
    for free, wanted in ((99, ["NO_SPACE"]), (100, []), (None, [])):
        nodes = site.nodes | {"d1": site.nodes["d1"]._replace(free_bytes=free)}
        assert codes(Goal("fail_over", "d1"), site._replace(store=large, nodes=nodes)) == wanted


AWAY = Goal("move", hosts=("d1", "d2", "s1"), redirect_clients=False, accepted_by_person=False)


@pytest.mark.parametrize(
    ("story", "goal", "code"),
    [
        ("", AWAY, "BACKUP_TOO_OLD"),
        ("prepare d1", AWAY._replace(hosts=("d1", "d2")), "BELOW_MINIMUM"),
        ("prepare d1", AWAY._replace(may_leave=frozenset({"a1", "a2"})), "CONFIRM_MISSING"),
        ("prepare d1", AWAY._replace(may_leave=frozenset({"a1", "a2", "a3", "d1"})), "CONFIRM_OTHER_HOST"),
        ("prepare d1; upgrade s1", AWAY, "VERSION"),
        ("prepare d1; a3 dies", AWAY, "OTHER_NODE_DOWN"),
        ("prepare d1; store dies", AWAY, "STORE_UNREADABLE"),
        ("prepare d1; fail_over d1; clients led to d1", AWAY._replace(hosts=("a1", "a2", "a3")), "CLIENTS_ELSEWHERE"),
    ],
)
def test_the_first_stage_of_a_move_has_one_refusal_for_each_mistake(story: str, goal: Goal, code: str) -> None:
    assert codes(goal, after(story)) == [code]


def test_a_move_is_undone_by_the_same_command_and_the_dr_node_leaves_last() -> None:
    planned = build_plan(Goal("move", hosts=("a1", "a2", "a3")), after("prepare d2; lead to d1,d2,s1"))
    assert planned.refusals == ()
    assert [(step.kind.name, step.subject) for step in planned.steps if step.kind in (JOIN, REDIRECT, REMOVE)] == [
        ("join", "a3"), ("redirect", "a1"), ("remove", "s1"), ("remove", "d1"), ("remove", "d2")
    ]  # fmt: skip


@pytest.mark.parametrize(
    ("since", "refused"), [("", False), ("2026-01-01T00:00:00Z", False), ("2026-01-03T00:00:00Z", True), (NEVER, True)]
)
def test_a_backup_without_the_canary_is_not_rehearsed(since: str, refused: bool) -> None:
    site = after("prepare d1")
    assert site.store
    taken = BackupTime.at(parse_utc_time("2026-01-02T00:00:00Z"))
    store = site.store._replace(backups=tuple(one._replace(taken=taken) for one in site.backups))
    site = site._replace(store=store, canary_since=since)
    assert codes(Goal("rehearse", "d1"), site) == ["CANARY_NOT_IN_BACKUP"] * refused
    assert codes(Goal("fail_over", "d1"), site) == []


def test_a_rehearsal_names_everything_that_is_missing_at_once() -> None:
    unset = {"dsm_isolate_argv", "dsm_unisolate_argv", "dsm_restore_steps", "dsm_api_key", "config.yaml"}
    planned = build_plan(Goal("rehearse", "d1"), after("prepare d1")._replace(unset=frozenset(unset)))
    assert {one.subject for one in planned.refusals} == unset


def test_without_the_canary_a_person_has_to_know_where_clients_arrive() -> None:
    site = after("prepare d1; power lost at A; open d1 accepting IS_IT_OFF:c1 cut after lift_isolation")
    assert codes(Goal("open", "d1", accept=frozenset({"IS_IT_OFF"})), site) == []
    blind = site._replace(unset=frozenset({"dsm_api_key"}))
    assert codes(Goal("open", "d1", accept=frozenset({"IS_IT_OFF"})), blind) == ["CANARY_NOT_PROVED"]


def test_a_host_that_somebody_else_uses_is_not_wiped_without_a_question() -> None:
    (refusal,) = build_plan(Goal("prepare", "d2"), after("somebody uses d2")).refusals
    assert (refusal.code, refusal.risk) == ("NODE_UNKNOWN", "lost")


def test_every_rule_says_its_reason_and_every_remedy_has_words() -> None:
    assert all(rule.__doc__ for kind in STEP_KINDS.values() for rule in kind.rules)
    assert all(goal.__doc__ for goal in GOALS.values())
    for story, goal in (
        ("a3 dies", Goal("prepare", "d1")),
        ("prepare d1; power lost at A; fail_over d1", Goal("prepare", "d1")),
        ("prepare d1; controller cut off from A", Goal("open", "d1")),
        ("d1 dies", Goal("fail_over", "d1")),
        ("store dies", Goal("ship")),
    ):
        site = after(story)
        planned = build_plan(goal, site)
        assert planned.refusals
        assert all("{" not in line for line in plan_wording.format_plan(planned, site))
        assert all(one.remedy for one in planned.refusals)


def test_clients_are_not_led_to_nodes_without_data_whatever_the_goal_thinks(monkeypatch) -> None:
    site = after(f"{LEFT_AS_IT_IS}; move to d1,d2,s1 cut after join d1")
    goal = AWAY._replace(redirect_clients=True)
    assert codes(goal, site) == []
    monkeypatch.setattr(ReplicaLayout, "lacks", lambda self, node: False)
    (refusal,) = (one for one in build_plan(goal, site).refusals if one.step and one.step.kind.name == "redirect")
    assert (refusal.code, refusal.risk) == ("TOO_FEW_COPIES", None) and refusal.message.endswith(" on d1")
