# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A rehearsal that joins the spare nodes, interrupted at every step."""

from __future__ import annotations

import pytest
from model.answers import observe
from model.search import OPEN, SAVED
from model.steps import Tasks
from model.story import Command, Outcome, run, run_goal, tell
from model.world import JOIN_FAILS_LATE, STANDBY, World, beginning

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.rehearsal_leftovers import (
    list_leftover_hosts,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal

WIDE = "rehearse d1 with s1,d2"
STEPS = [
    *("isolate d1", "create d1", "restore d1", "check_keys d1"),
    *("isolate s1", "join s1", "isolate d2", "join d2"),
    *("reset d2", "reset s1", "reset d1", "lift_isolation d1", "lift_isolation s1", "lift_isolation d2"),
]


def play(story: str) -> World:
    """Play a story in which every run must reach its goal, or its cut, without a finding or an override."""
    world = beginning()
    for text in story.split("; "):
        told = tell(world, text)
        if told.outcome:
            assert told.outcome.result in ("done", "cut"), (text, told.outcome.refusals, told.outcome.why)
            assert told.outcome.findings == (), text
        world = told.world or world
    return world


def list_unclean_hosts(world: World) -> list[str]:
    return [name for name in STANDBY if world.hosts[name].cluster or world.hosts[name].isolated]


def list_codes(outcome: Outcome) -> list[str]:
    return [refusal.code for refusal in outcome.refusals]


def test_each_spare_is_isolated_and_joins_before_the_next_one() -> None:
    before = play(SAVED)
    outcome = run(before, Command(WIDE))
    assert [f"{step.kind.name} {step.subject}" for step in outcome.steps] == STEPS
    assert (outcome.result, outcome.findings) == ("done", ())
    assert outcome.world.stores["store"].log.folded["members"] == before.stores["store"].log.folded["members"]


@pytest.mark.parametrize("step", STEPS[:-1])
def test_a_failover_after_an_interruption_uses_both_spares(step: str) -> None:
    world = play(f"{SAVED}; {WIDE} cut after {step}; power lost at A; {OPEN}; expand s1 with d1; expand d2 with d1")
    assert world.running(world.used()) == set(STANDBY)


@pytest.mark.parametrize("down", [("s1",), ("s1", "d2")])
@pytest.mark.parametrize("step", ["isolate s1", "join s1", "join d2", "reset d2"])
def test_a_failover_does_not_wait_for_spares_and_uses_them_when_they_return(step: str, down: tuple[str, ...]) -> None:
    die, come_back = ("; ".join(f"{name} {event}" for name in down) for event in ("dies", "returns"))
    story = f"{SAVED}; {WIDE} cut after {step}; {die}; power lost at A; {OPEN}; {come_back}"
    world = play(f"{story}; expand s1 with d1; expand d2 with d1")
    assert world.running(world.used()) == set(STANDBY)


@pytest.mark.parametrize("command", [WIDE, "rehearse d1", "abort"])
def test_the_next_run_cleans_up_all_nodes(command: str) -> None:
    assert list_unclean_hosts(play(f"{SAVED}; {WIDE} cut after join d2; {command}")) == []


#: Stories after which d1 is clean, and the other hosts are not
LEFT_BEHIND = [
    f"{SAVED}; {WIDE} cut after isolate d2; s1 dies; rehearse d1; s1 returns",
    f"{SAVED}; {WIDE} cut after join d2; s1 dies; d2 dies; abort; s1 returns; d2 returns",
    f"{SAVED}; {WIDE} cut after lift_isolation d1",
]


@pytest.mark.parametrize("story", LEFT_BEHIND)
def test_listed_hosts_are_cleaned_up_although_they_do_not_join(story: str) -> None:
    before = play(story)
    assert sorted(list_leftover_hosts("d1", observe(before))) == ["d2", "s1"]
    outcome = run_goal(before, Goal("rehearse", "d1", may_clean=("s1", "d2")))
    assert (outcome.result, outcome.findings, list_unclean_hosts(outcome.world)) == ("done", (), [])
    assert "join" not in [step.kind.name for step in outcome.steps]


@pytest.mark.parametrize("listed", [(), ("s1",)])
@pytest.mark.parametrize("story", LEFT_BEHIND)
def test_every_host_that_is_not_cleaned_up_is_reported(story: str, listed: tuple[str, ...]) -> None:
    after = run_goal(play(story), Goal("rehearse", "d1", may_clean=listed)).world
    assert sorted(list_leftover_hosts("d1", observe(after))) == sorted(list_unclean_hosts(after))
    assert set(listed).isdisjoint(list_unclean_hosts(after))


@pytest.mark.parametrize(
    "failover", ["fail_over d2", "fail_over d2 cut after create", "power lost at A; fail_over d2 cut after isolate"]
)
def test_a_listed_host_is_left_to_its_failover(failover: str) -> None:
    before = play(f"prepare d2; {SAVED}; {failover}")
    after = run_goal(before, Goal("rehearse", "d1", may_clean=("d2",), rehearsal_ended=True)).world
    assert after.hosts["d2"] == before.hosts["d2"] and after.hosts["d2"].isolated
    assert list_leftover_hosts("d1", observe(after)) == []


def test_the_dr_node_joins_production_only_after_the_spares_are_wiped() -> None:
    world = play(f"{SAVED}; {WIDE} cut after join d2; prepare d1 again")
    assert [name for name in STANDBY if world.hosts[name].cluster] == []


def test_spares_that_missed_the_wipe_of_the_dr_node_are_wiped_before_it_is_used_again() -> None:
    story = f"{SAVED}; {WIDE} cut after join d2; s1 dies; d2 dies; abort; s1 returns; d2 returns; power lost at A"
    world = play(f"{story}; {OPEN}")
    assert [name for name in STANDBY if world.hosts[name].cluster] == ["d1"]


def test_all_nodes_are_wiped_after_a_failed_join() -> None:
    outcome = run(play(f"{SAVED}; {JOIN_FAILS_LATE}"), Command(WIDE))
    assert (outcome.result, outcome.findings, list_unclean_hosts(outcome.world)) == ("failed", (), [])


@pytest.mark.parametrize("step", ["check_keys d1", "join d2", "reset d2"])
def test_a_spare_that_dies_fails_the_rehearsal_and_the_other_nodes_are_wiped(step: str) -> None:
    outcome = run(play(SAVED), Command.read(f"{WIDE} after {step}: s1 dies"))
    assert outcome.result in ("refused", "failed")
    assert set(list_unclean_hosts(outcome.world)) <= {"s1"}


def test_a_spare_that_is_down_is_reported_before_the_first_step() -> None:
    outcome = run(play(f"{SAVED}; s1 dies"), Command(WIDE))
    assert (list_codes(outcome), outcome.steps) == (["NODE_UNREADABLE"], ())


def test_a_spare_that_has_become_a_member_of_production_is_refused() -> None:
    outcome = run(play(f"{SAVED}; replace a3 by s1"), Command(WIDE))
    assert "NODE_IN_PRODUCTION" in list_codes(outcome) and outcome.steps == ()


def test_a_spare_whose_isolation_does_not_work_never_joins(monkeypatch: pytest.MonkeyPatch) -> None:
    isolate = Tasks._do_isolate

    def isolate_only_the_dr_node(tasks: Tasks) -> None:
        isolate(tasks)
        tasks.world = tasks.world.with_hosts(tasks.world.hosts["s1"]._replace(isolated=False))

    monkeypatch.setattr(Tasks, "_do_isolate", isolate_only_the_dr_node)
    outcome = run.__wrapped__(play(SAVED), Command(WIDE))
    assert list_codes(outcome) == ["NOT_ISOLATED"]
    assert "join" not in [step.kind.name for step in outcome.steps] and list_unclean_hosts(outcome.world) == []
