# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""No wipe loses writes without an answer, no failover outlives its abort, and the judge excuses only the invisible."""

from __future__ import annotations

import itertools

import pytest
from model.answers import Tried, observation
from model.follower import End, follow
from model.manual import Operator
from model.story import Command, run, tell
from model.test_known import Known, instead, without, wrong, wrong_before
from model.world import ADMITTED, BALANCER, NEIGHBOUR, NO_BALANCER, RESTORE_FAILS, SLOW, WALLED, World, beginning

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules import wipe_rules

SAVED = "prepare d1; write; backup of a1; ship"
OPEN = "open d1 accepting IS_IT_OFF:c1"
ABORT = "abort d1 accepting WAS_OPENED:c2"
USED = f"{SAVED}; power lost at A; {OPEN}; write; power back at A; clients led to a1"
FAILED = f"{SAVED}; power lost at A; {RESTORE_FAILS}; fail_over d1; what failed is repaired"
INTERRUPTED = f"{SAVED}; rehearse d1 cut after restore"
CAME_AND_WENT = "clients write to d1; clients led to a1"
NEVER_PROBED = instead("_wipe_relies_on_isolation", lambda *_unused: False)


def play(line: str) -> World:
    world = beginning()
    for text in line.split("; "):
        told = tell(world, text)
        assert told.world, text
        world = told.world
    return world


KNOWN = [
    *(
        Known(
            f"{command} continues although {fault}",
            f"{USED}; {fault}; {command} accepting WAS_OPENED:c2",
            without(wipe_rules.recovery_writes_are_saved),
            "refused WRITES_MISSING:c2",
        )
        for command, fault in [
            ("abort d1", "delivery host dies"),
            ("abort d1", "store full"),
            ("abort d1", "database of d1 restarts"),
            ("start_over d1", "delivery host dies"),
        ]
    ),
    Known(
        "a rerun wipes a failed restore that works",
        f"{FAILED}; {OPEN}",
        without(wipe_rules.failed_restore_was_not_finished),
        "refused HALF_DONE:c2",
    ),
    *(
        Known(
            f"{command} cleans up a rehearsal that clients have used",
            f"{INTERRUPTED}; {CAME_AND_WENT}; {command}",
            NEVER_PROBED,
            "refused WAS_OPENED:c2 WRITES_MISSING:c2",
        )
        for command in ("rehearse d1", "prepare d1", "fail_over d1", "abort")
    ),
    Known(
        "an abort trusts the note on a host that the store can never reach",
        f"{WALLED}; {SAVED}; fail_over d1; {CAME_AND_WENT}; abort d1",
        NEVER_PROBED,
        "refused WAS_OPENED:c2",
    ),
    Known(
        "starting over trusts the note on a host that the store can always reach",
        f"{ADMITTED}; {SAVED}; fail_over d1; {CAME_AND_WENT}; start_over d1",
        NEVER_PROBED,
        "refused WAS_OPENED:c2",
    ),
]


@pytest.mark.parametrize("known", KNOWN, ids=lambda known: known.case)
def test_the_run_stops_and_the_judge_objects_without_the_rule(known: Known) -> None:
    assert wrong(known) == []
    assert [one for one in wrong_before(known) if "is wiped without" in one]


@pytest.mark.parametrize(
    "line",
    [
        f"{USED}; delivery host dies; abort d1 accepting WAS_OPENED:c2,WRITES_MISSING:c2",
        f"{USED}; delivery host dies; {ABORT}; delivery host returns; {ABORT}",
        f"{FAILED}; {OPEN},HALF_DONE:c2",
        f"{FAILED}; start_over d1; {OPEN}",
        f"{INTERRUPTED}; {CAME_AND_WENT}; rehearse d1 accepting WAS_OPENED:c2,WRITES_MISSING:c2",
    ],
)
def test_each_answer_lets_the_run_finish(line: str) -> None:
    assert wrong(Known("", line, [], "done")) == []


@pytest.mark.parametrize(
    ("trait", "meanwhile", "result"),
    [
        (ADMITTED, "hours pass", "done"),
        (ADMITTED, "clients led to d1", "refused"),
        (NEIGHBOUR, "hours pass", "refused"),
    ],
)
def test_a_store_that_is_admitted_on_purpose_is_no_sign_of_clients(trait: str, meanwhile: str, result: str) -> None:
    outcome = run(play(f"{trait}; {SAVED}; power lost at A; fail_over d1; {meanwhile}"), Command("start_over d1"))
    assert (outcome.result, outcome.findings) == (result, ())


@pytest.mark.parametrize("trait", [NEIGHBOUR, ADMITTED, WALLED, BALANCER, SLOW])
@pytest.mark.parametrize("meanwhile", ["hours pass", "d1 dies; d1 returns"])
def test_an_isolated_rehearsal_is_cleaned_up_unattended(trait: str, meanwhile: str) -> None:
    assert wrong(Known("", f"{trait}; {INTERRUPTED}; {meanwhile}; rehearse d1", [], "done")) == []


@pytest.mark.parametrize(
    "line",
    [
        f"{SAVED}; power lost at A; {OPEN}; power back at A; clients led to a1; delivery host dies; {ABORT}",
        FAILED,
        f"{FAILED}; power back at A",
        f"{INTERRUPTED}; isolation of d1 lifted by hand",
    ],
)
def test_the_advice_leads_through_each_question(line: str) -> None:
    walk = follow(play(line), Operator(frozenset()))
    assert (walk.end, walk.findings) == (End.PROTECTED, ()), [str(move) for move in walk.moves]


@pytest.mark.parametrize(
    ("before", "failover"),
    [
        (SAVED, "fail_over d1"),
        (f"{SAVED}; fail_over d1 cut after create", "fail_over d1"),
        (f"{SAVED}; fail_over d1 cut after restore; database of d1 restarts", "fail_over d1"),
        (f"{SAVED}; fail_over d1", "start_over d1"),
        (f"{SAVED}; fail_over d1; expand s1 with d1; expand d2 with d1", "start_over d1"),
    ],
)
def test_a_failover_stops_wherever_an_abort_wipes_its_cluster(before: str, failover: str) -> None:
    world, wipes = play(before), 0
    for steps in itertools.count(1):
        cut = run(world, Command(failover, after=steps))
        if cut.result != "cut":
            break
        if not cut.world.hosts["d1"].cluster:
            continue
        wipes += 1
        outcome = run(world, Command(failover, after=steps, meanwhile="abort d1"))
        assert outcome.result in ("refused", "failed"), outcome.steps
        assert (outcome.world.hosts["d1"].cluster, outcome.findings) == ("", ())
    assert wipes


def test_the_judge_objects_to_a_failover_that_begins_again_after_an_abort() -> None:
    line = f"{SAVED}; fail_over d1; start_over d1 after verify: abort d1"
    known = Known("", line, instead("_expects_cluster", lambda *_unused: False), "refused NODE_IN_USE")
    assert wrong(known) == []
    assert "the failover creates a cluster on d1 after it was aborted" in wrong_before(known)


LIFTED = "isolation of d1 lifted by hand"
MOVED = f"{BALANCER}; {SAVED}; lead to d1,d2,s1"
HIDDEN = f"{BALANCER}; {SAVED}; fail_over d1; {LIFTED}; {NO_BALANCER}"


@pytest.mark.parametrize(
    ("harmless", "harmful"),
    [
        pytest.param(
            f"{NEIGHBOUR}; {INTERRUPTED}; power lost at A",
            f"{INTERRUPTED}; {LIFTED}; power lost at A",
            id="a rehearsal has lost its isolation while production is down",
        ),
        pytest.param(
            f"{WALLED}; {SAVED}; power lost at A; fail_over d1",
            f"{WALLED}; {SAVED}; power lost at A; fail_over d1; {LIFTED}",
            id="so has a recovery that the store can never reach",
        ),
        pytest.param(
            f"{ADMITTED}; {SAVED}; power lost at A; fail_over d1",
            f"{ADMITTED}; {SAVED}; power lost at A; fail_over d1; {LIFTED}",
            id="or that it can always reach",
        ),
        pytest.param(MOVED, f"{MOVED}; clients led to a1", id="a load balancer is pointed back to a node that leaves"),
        pytest.param(HIDDEN, f"{HIDDEN}; clients led to d1", id="a load balancer does not respond"),
    ],
)
def test_the_judge_excuses_only_what_no_report_shows(harmless: str, harmful: str) -> None:
    one, other = play(harmless), play(harmful)
    assert (one.hosts, one.service) != (other.hosts, other.service)
    probed = Tried(isolations=("d1",))
    assert observation(one, "store", probed).reports == observation(other, "store", probed).reports
    assert one.stores["store"].log.chain == other.stores["store"].log.chain
