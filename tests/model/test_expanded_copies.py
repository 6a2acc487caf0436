# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""An expansion gives every member a complete copy of the data, or reports that copies are missing."""

from __future__ import annotations

import pytest
from model.answers import Tried, observation
from model.search import OPEN, SAVED
from model.test_new_members import list_steps, play
from model.world import World

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.goals.result_rules import (
    check_expanded_copies,
    explain_missing_copies,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import Site

LEAVES = "this DSM leaves replication as it is"
LOST = f"{SAVED}; power lost at A"
FIRST, SECOND = "expand s1 with d1", "expand d2 with d1"
GOAL = Goal("expand", "s1")


def observe_copies(world: World) -> Site:
    return observation(world, "store", Tried(copies=True, copies_of=world.hosts["d1"].cluster)).site


@pytest.mark.parametrize("failover", [OPEN, "fail_over d1"])
def test_each_new_member_gets_a_complete_copy(failover: str) -> None:
    grown = play(f"{LEAVES}; {LOST}; {failover}; {FIRST}; {SECOND}")
    assert list_steps(grown)[-3:] == ["join", "raise_copies", "repair"]
    cluster = grown.world.clusters[grown.world.hosts["d1"].cluster]
    assert (dict(cluster.named)["B"], cluster.empty, cluster.stale) == (3, frozenset(), frozenset())
    assert not explain_missing_copies(GOAL, observe_copies(grown.world))


def test_nothing_is_raised_if_dsm_has_done_so() -> None:
    grown = play(f"{LOST}; {OPEN}; {FIRST}; {SECOND}")
    assert list_steps(grown) == ["join"] and not explain_missing_copies(GOAL, observe_copies(grown.world))


@pytest.mark.parametrize(("failover", "fails"), [(OPEN, True), ("fail_over d1", False)])
def test_without_the_commands_all_nodes_join_and_only_a_serving_cluster_fails(failover: str, fails: bool) -> None:
    grown = play(f"{LEAVES}; no command to change replication; {LOST}; {failover}; {FIRST}; {SECOND}")
    assert grown.result == "done" and list_steps(grown)[-1] == "join"
    site = observe_copies(grown.world)
    assert explain_missing_copies(GOAL, site)
    assert [refusal.code for refusal in check_expanded_copies(GOAL, site)] == ["TOO_FEW_COPIES"] * fails


def test_a_later_run_adds_one_complete_copy_at_a_time() -> None:
    thin = play(f"{LEAVES}; no command to change replication; {LOST}; {OPEN}; {FIRST}; {SECOND}").world
    raised = play(FIRST, thin._replace(unset=frozenset()))
    assert list_steps(raised) == ["raise_copies", "repair"] * 2
    assert [step.copies for step in raised.steps[::2]] == [2, 3]
