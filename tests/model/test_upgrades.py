# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The advice leads through an upgrade and a rollback, and the judge notices advice that removes a way to recover."""

from __future__ import annotations

from unittest import mock

import pytest
from model import cover, follower
from model.follower import End
from model.manual import Operator
from model.readiness import list_readiness_steps, observe
from model.search import SAVED
from model.story import tell
from model.test_advice import WITHOUT_A, play, walk
from model.world import NEXT, OLD

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.manual_steps import Action, ManualStep
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Way
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.backup_choice import (
    find_golden_only_evidence,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.upgrade_facts import observe_site_upgrade
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.next_steps import dr_node_choice, dr_node_gap
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_result import observe_situation

UPGRADED = f"{SAVED}; production upgraded"
KEPT = f"{UPGRADED}; upgrade d1; prepare d1; write; backup of a1; ship"
LATE = f"{KEPT}; weeks pass; weeks pass; backup of a1; ship"
ONE_NODE = "d2 is a spare node; prepare d1; backup of a1; ship; production upgraded"


def list_steps(line: str) -> list[str]:
    """Return the installations, waits, preparations and rehearsals that readiness lists without a condition."""
    steps = []
    for way in list_readiness_steps(play(line)):
        if way.condition:
            continue
        manual = [step for step in way.first if step.action in (Action.INSTALL, Action.WAIT)]
        steps += [f"{step.action.name} {','.join(step.hosts)}" for step in manual]
        if way.command and way.command.playbook in ("prepare_dr_node", "rehearse"):
            steps.append(f"{way.command.playbook} {next(iter(way.command.variables.values()))}")
    return steps


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        (UPGRADED, ["INSTALL d1", "prepare_dr_node d1", "rehearse d1", "INSTALL s1", "WAIT d2"]),
        (f"{UPGRADED}; upgrade s1; upgrade d1", ["prepare_dr_node d1", "rehearse d1", "WAIT d2"]),
        (f"{UPGRADED}; upgrade s1; upgrade d2", ["prepare_dr_node d2", "rehearse d2", "WAIT d1"]),
        ("prepare d1; production upgraded; upgrade s1", ["INSTALL d2", "prepare_dr_node d2", "rehearse d2", "WAIT d1"]),
        (KEPT, ["rehearse d1", "INSTALL s1"]),
        (LATE, ["rehearse d1", "INSTALL s1", "INSTALL d2", "prepare_dr_node d2"]),
        (f"{LATE}; upgrade s1; d1 dies", ["rehearse d1", "WAIT d2"]),
        (f"{ONE_NODE}; upgrade s1; upgrade d2", ["INSTALL d1", "prepare_dr_node d1", "rehearse d1"]),
    ],
)
def test_the_steps_of_an_upgrade_are_one_ordered_list(line: str, expected: list[str]) -> None:
    assert list_steps(line) == expected


@pytest.mark.parametrize(("line", "is_warned"), [(ONE_NODE, True), (UPGRADED, False)])
def test_the_gap_is_announced_if_there_is_only_one_dr_node(line: str, is_warned: bool) -> None:
    cautions = [caution for work in follower.list_open_work(play(line)) for caution in work.cautions]
    assert any("Nothing can be restored on d1" in caution for caution in cautions) == is_warned


def test_an_unreachable_dr_node_is_started_instead_of_upgrading_the_rollback_node() -> None:
    walked = walk(f"{KEPT}; d1 dies; follow advice")
    assert (walked.end, walked.findings) == (End.PROTECTED, ())
    assert walked.world.hosts["d2"].release == OLD


@pytest.mark.parametrize(("lost", "release"), [("a1,a2,a3", NEXT), ("a1,a2,a3,d1", OLD)])
def test_a_rollback_is_advised_only_if_the_prepared_node_is_lost(lost: str, release: str) -> None:
    world = play(f"{KEPT}; d1 dies; power lost at A")
    move = follower.choose_move(world, Operator(frozenset(lost.split(","))))
    assert world.hosts[move.way.command.variables["dsm_confirm"]].release == release


@pytest.mark.parametrize("trait", ["", "empty hosts tell no release; "])
def test_the_advice_leads_from_a_rollback_to_three_nodes_of_the_old_version(trait: str) -> None:
    rollback = "power lost at A; open d2 accepting IS_IT_OFF:c1,NEWER_BACKUP"
    walked = walk(f"{trait}{KEPT}; upgrade s1; {rollback}; {WITHOUT_A}")
    production = walked.world.clusters[walked.world.used()]
    assert walked.findings == ()
    assert (production.release, production.members) == (OLD, {"d1", "d2", "s1"})


@pytest.mark.parametrize(
    ("line", "command"),
    [(f"{UPGRADED}; upgrade d1; power lost at A", "fail_over d1"), (KEPT, "fail_over d1 with backup 3")],
)
def test_a_refused_failover_names_the_node_that_can_restore(line: str, command: str) -> None:
    (refusal,) = [one for one in tell(play(line), command).outcome.refusals if one.code == "NO_BACKUP"]
    assert refusal.ways[0].command.variables == {"dsm_confirm": "d2"}


def test_an_upgrade_is_not_mistaken_for_a_dsm_that_deletes_key_copies() -> None:
    world = play(f"{UPGRADED}; backup of a1; ship; rehearse d1")
    site = observe_situation(observe(world)).site
    assert any(backup.failed_on for backup in site.backups)
    assert find_golden_only_evidence(site, site.nodes["d1"]) is None


def choose(line: str) -> tuple[str, str]:
    """Return the node of a scheduled rehearsal, and that of a failover if d2 is first in the inventory."""
    situation = observe_situation(observe(play(line)))
    upgrade = observe_site_upgrade(situation.site, situation.log, ["d2", "d1"], cover.WINDOW)
    return (
        dr_node_choice.choose_rehearsal_node(["d2", "d1"], upgrade, situation),
        dr_node_choice.choose_failover_node("d2", ["d2", "d1"], upgrade, situation),
    )


@pytest.mark.parametrize(
    ("line", "rehearsal", "failover"),
    [
        (SAVED, "d2", "d2"),
        (f"{SAVED}; d2 dies", "d1", "d2"),
        ("prepare d1; rehearse d1", "d1", "d2"),
        (f"{SAVED}; rehearse d1", "d2", "d2"),
        (f"{KEPT}; rehearse d1", "d1", "d1"),
        (f"{LATE}; rehearse d1", "d1", "d1"),
        (f"{UPGRADED}; upgrade d1", "d2", "d2"),
        (f"{KEPT}; power lost at A", "d1", "d1"),
        (f"{KEPT}; power lost at A; fail_over d2", "d1", "d2"),
    ],
)
def test_the_node_that_no_command_names(line: str, rehearsal: str, failover: str) -> None:
    assert choose(line) == (rehearsal, failover)


# -- the judge --------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("line", "host", "release", "rules"),
    [
        (f"{UPGRADED}; upgrade d1", "d2", NEXT, [cover.LOST_COVER]),
        (KEPT, "d2", NEXT, [cover.LOST_ROLLBACK]),
        (f"{UPGRADED}; upgrade s1", "s1", OLD, [cover.WRONG_VERSION]),
        (UPGRADED, "d2", NEXT, []),
        (LATE, "d2", NEXT, []),
        (ONE_NODE, "d1", NEXT, []),
    ],
)
def test_the_judge_of_installations(line: str, host: str, release: str, rules: list[str]) -> None:
    way = Way(first=(ManualStep(Action.INSTALL, (host,), release),))
    assert [finding.rule for finding in cover.judge_ordered_steps(play(line), [way], Operator())] == rules


def test_a_walk_notices_advice_that_upgrades_the_last_way_to_recover() -> None:
    follower.forget()
    with mock.patch.object(dr_node_gap, "takes_last_way_to_recover", lambda host, *_others: host == "d2"):
        walked = walk("prepare d1; production upgraded; follow advice")
    follower.forget()
    assert [finding.rule for finding in walked.findings] == [cover.LOST_COVER]


def test_an_unobservable_upgrade_is_excused_only_if_the_reports_are_the_same() -> None:
    assert walk("empty hosts tell no release; prepare d1; upgrade d1; follow advice").end is End.UNOBSERVABLE
    assert walk("prepare d1; upgrade d1; follow advice").end is End.PROTECTED
