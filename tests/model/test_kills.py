# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""After a run was killed, the commands that ``cluster_status`` names lead to its goal.

``tests/playbooks/test_kills.py`` does the same with the playbooks.
"""

from __future__ import annotations

import itertools

import pytest
from model.follower import End, follow
from model.manual import Operator
from model.search import GROWN, OPEN, SAVED
from model.story import Command, run, tell
from model.world import BALANCER, PRODUCTION, REDIRECT_FAILS, STANDBY, World, beginning

LOST = f"{SAVED}; power lost at A"
AWAY = f"{LOST}; {OPEN}; {GROWN}"
FIRST_STAGE = "join at a1,a2,a3 accepting RETIRED_MEMBER"
GROWN_IN_ISOLATION = f"{LOST}; fail_over d1; expand s1 with d1; expand d2 with d1; power back at A"
NEVER_REDIRECTED = f"{LOST}; {REDIRECT_FAILS}; {OPEN}; what failed is repaired; power back at A; clients led to a1"
#: What has happened before, the run that is killed, and the members of the cluster that clients use in the end
RUNS = {
    "prepare_dr_node": ("", "prepare d1", PRODUCTION),
    "rehearse": (SAVED, "rehearse d1", PRODUCTION),
    "rehearse with the spare nodes": (SAVED, "rehearse d1 with s1,d2", PRODUCTION),
    "test_dr_node": ("", "test d1", PRODUCTION),
    "replace_node of a dead node": (f"{SAVED}; a3 dies", "replace a3 by s1", ("a1", "a2", "s1")),
    "replace_node of a running node": (SAVED, "replace a3 by s1", ("a1", "a2", "s1")),
    "move_production": (SAVED, "move to d1,d2,s1", STANDBY),
    "fail_over": (LOST, OPEN, STANDBY),
    "expand_cluster": (f"{LOST}; {OPEN}", "expand s1 with d1", STANDBY),
    "abort_recovery": (GROWN_IN_ISOLATION, "abort d1", PRODUCTION),
    "abort_recovery after the acceptance": (NEVER_REDIRECTED, "abort d1", PRODUCTION),
    "first stage": (AWAY, FIRST_STAGE, PRODUCTION),
    "second stage": (f"{AWAY}; {FIRST_STAGE}", "lead to a1,a2,a3", PRODUCTION),
    "third stage": (f"{AWAY}; {FIRST_STAGE}; lead to a1,a2,a3", "move to a1,a2,a3", PRODUCTION),
    "first stage of a single node": (f"{LOST}; {OPEN}; power back at A", FIRST_STAGE, PRODUCTION),
}


def with_token(world: World, text: str) -> Command:
    """Return a command with the token that its refusal prints, if it is about a recovery that clients can have used."""
    command = Command.read(text)
    tokens = {one.token for one in run(world, command._replace(after=0)).refusals if one.code == "WAS_OPENED"}
    return command._replace(accept=command.accept | tokens)


def followed(world: World) -> World:
    """Return the world after the operator has followed the advice. Hosts that are down stay down."""
    walk = follow(world, Operator(frozenset(name for name, host in world.hosts.items() if not host.up)))
    moves = [str(move) for move in walk.moves]
    assert walk.end in (End.PROTECTED, End.NEEDS_HARDWARE), (walk.findings, moves)
    assert all(move.outcome.result == "done" for move in walk.moves), moves
    return walk.world


@pytest.mark.parametrize("trait", ["", BALANCER], ids=["DNS", "load balancer"])
@pytest.mark.parametrize("name", RUNS)
def test_the_advice_leads_to_the_goal_after_each_step(name: str, trait: str) -> None:
    story, killed, members = RUNS[name]
    before = beginning()
    for text in filter(None, [trait, *story.split("; ")]):
        before = tell(before, text).world or before
    for steps in itertools.count(1):
        outcome = run(before, with_token(before, killed)._replace(after=steps))
        assert outcome.result in ("cut", "done"), outcome.refusals
        world = followed(outcome.world)
        assert world.clusters[world.used()].members == set(members), outcome.steps
        others = [host for host in world.hosts.values() if host.up and host.name not in members]
        assert [host.name for host in others if host.cluster or host.isolated] == [], outcome.steps
        if outcome.result == "done":
            break
