# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Following the advice protects a site, and the follower notices advice that does not."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from unittest import mock

import pytest
import yaml
from model import follower
from model.follower import LOOP, NO_WAY, NOTHING_TO_DO, STILL_OPEN, UNANNOUNCED, End, Walk
from model.playbooks import NEED_CURRENT_INVENTORY
from model.safety import find_exposure
from model.search import GROWN, OPEN, SAVED, Search, try_tell
from model.world import BALANCER, NEXT, PRODUCTION, REDIRECT_FAILS, RESTORE_FAILS, WORDLESS, Groups, World, beginning

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.manual_steps import Action, ManualStep
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import AnsibleCommand
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem, Way
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.next_steps import open_work
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.next_steps.work import Kind, Work

FAILED_OVER = f"{SAVED}; power lost at A; {OPEN}"
UPGRADED = "prepare d1; production upgraded; upgrade d1"
WITHOUT_A = "follow advice without a1,a2,a3"
#: Replaces the ways of a work item, or drops the item by returning None
Fault = Callable[[Work], "list[Way] | None"]


def play(line: str) -> World:
    world = beginning()
    for text in filter(None, line.split("; ")):
        told = try_tell(world, text)
        assert told.world, text
        assert not (told.outcome and told.outcome.findings), told.outcome.findings
        world = told.world
    return world


def walk(line: str) -> Walk:
    """Play a story whose last step follows the advice."""
    story, _, last = line.rpartition("; ")
    return follower.follow(play(story), follower.parse_step(last))


def list_playbooks(walked: Walk) -> list[str]:
    return [move.way.command.playbook for move in walked.moves if move.way.command]


@contextmanager
def broken_advice(kind: Kind, fault: Fault) -> Iterator[None]:
    """Apply a fault to each work item of one kind."""
    intact = open_work.list_open_work

    def list_broken_work(*observed: object) -> Iterator[Work]:
        for work in intact(*observed):
            ways = fault(work) if work.code == kind else work.ways
            if ways is not None:
                yield replace(work, ways=tuple(ways))

    follower.forget()
    try:
        with mock.patch.object(open_work, "list_open_work", list_broken_work):
            yield
    finally:
        follower.forget()


# -- the advice -------------------------------------------------------------------------------------------------------


def test_an_upgraded_dr_node_is_prepared_again_and_keeps_its_version() -> None:
    walked = walk(f"{UPGRADED}; follow advice")
    assert (walked.end, walked.findings) == (End.PROTECTED, ())
    assert list_playbooks(walked) == ["prepare_dr_node"]
    assert walked.world.hosts["d1"].release == NEXT


def test_a_failover_behind_a_load_balancer_ends_and_the_cluster_grows() -> None:
    walked = walk(f"{BALANCER}; prepare d1; power lost at A; fail_over d1; clients led to d1; {WITHOUT_A}")
    assert (walked.end, walked.findings) == (End.NEEDS_HARDWARE, ())
    assert list_playbooks(walked)[:2] == ["fail_over", "expand_cluster"]


def test_no_command_is_offered_for_a_dead_member_of_the_restored_cluster() -> None:
    story = f"prepare d1; power lost at A; {OPEN}; expand s1 with d1; expand d2 with d1; d1 dies"
    walked = walk(f"{story}; follow advice without a1,a2,a3,d1")
    assert (walked.end, walked.findings) == (End.NEEDS_HARDWARE, ())
    assert walked.world.serving() in ("d2", "s1")


def test_the_advice_leads_from_a_lost_region_back_to_a_protected_home_site() -> None:
    walked = walk(f"{SAVED}; power lost at A; {WITHOUT_A}; follow advice and fail back")
    assert (walked.end, walked.findings) == (End.PROTECTED, ())
    assert walked.world.clusters[walked.world.used()].members == set(PRODUCTION)
    assert walked.world.clusters[walked.world.used()].data == {1}
    assert (walked.world.groups.nodes, walked.world.groups.home_nodes) == (PRODUCTION, ())


def test_a_used_manual_restore_is_not_wiped_in_a_loop_when_production_can_return() -> None:
    story = f"{BALANCER}; prepare d1; power lost at A; {RESTORE_FAILS}; fail_over d1; clients write to d1"
    assert walk(f"{story}; expand s1 with d1; follow advice and fail back").findings == ()


@pytest.mark.parametrize(("lost", "starts_over"), [("a1,a2,a3", False), ("a1,a2,a3,s1", True)])
def test_a_restored_cluster_without_a_quorum_gets_its_member_back_or_is_restored_again(lost, starts_over) -> None:
    story = "prepare d1; fail_over d1; expand s1 with d1; s1 dies"
    walked = walk(f"{story}; follow advice without {lost}")
    assert walked.findings == () and walked.world.used()
    commands = [move.way.command for move in walked.moves if move.way.command]
    assert any("dsm_start_over" in command.variables for command in commands) == starts_over


def test_members_of_a_replaced_cluster_are_only_started_apart_and_their_wipe_is_previewed() -> None:
    story = (
        "prepare d1; backup of a1; ship; power lost at A; fail_over d1; clients write to d1; power back at A; "
        "clients led to a1; move to a1,a2,a3,d2,s1; production upgraded"
    )
    walked = walk(f"{story}; follow advice and fail back")
    assert walked.findings == ()
    steps = [(step.action, move.way) for move in walked.moves for step in move.way.first if "d2" in step.hosts]
    assert Action.START not in [action for action, _way in steps]
    assert next(way for action, way in steps if action is Action.START_APART).preview.check


def test_a_site_that_was_never_prepared_has_nothing_to_restore() -> None:
    assert walk(f"write; A burns; {WITHOUT_A}").end is End.NOTHING_TO_RESTORE


#: Stories in which the advice once broke a rule
MISADVISED = {
    "an upgrade while production is away": f"{FAILED_OVER}; production upgraded; follow advice",
    "a lost failback destination": f"{FAILED_OVER}; {GROWN}; join at a1,a2,a3 accepting RETIRED_MEMBER; {WITHOUT_A}",
    "a dead delivery host": "prepare d1; delivery host dies; follow advice",
    "an unverified backup": "prepare d1; newest backup damaged; follow advice",
    "a dead guest": "prepare d1 cut after join_as_guest; d1 dies; follow advice",
    "an unreachable production": "prepare d1; a3 dies; controller cut off from A; follow advice",
    "a failover to an unprepared host": f"prepare d1; start_over s1 accepting NO_BACKUP:s1:records; {WITHOUT_A}",
    "a failover to a member that clients could reach": (
        f"prepare d1; replace a3 by d1; A burns; start_over d1 before now accepting STRANDED_MEMBER:d1:c1; {WITHOUT_A}"
    ),
    "no record of production": "inventory without A; store dies; follow advice",
    "a stranger on the first day": f"{BALANCER}; somebody uses d2; follow advice",
    "members that the inventory lacks": f"{BALANCER}; {FAILED_OVER}; inventory without d1 and s1; follow advice",
    "a wrong address": f"{FAILED_OVER}; expand d2 with d1; d2 has the address of a3; follow advice and fail back",
    "an unmounted store": f"{FAILED_OVER}; store not mounted; follow advice and fail back",
    "an approval while the store was not mounted": (
        "prepare d1; power lost at A; fail_over d1; store not mounted; "
        "open d1 at the disaster accepting IS_IT_OFF:unknown,OTHER_STORE:store; follow advice and fail back"
    ),
    "a new store, which has no disk to mount": "store copied; prepare d1 using copy; follow advice",
    "a guest outside dsm_dr_nodes": (
        f"{FAILED_OVER}; {GROWN}; prepare a1 accepting RETIRED_MEMBER:a1 cut after join_as_guest; follow advice"
    ),
    "an unverified golden backup": "prepare d1; upgrade d1; prepare d2; newest backup damaged; follow advice",
    "a DR node that the inventory lacks": "prepare d1; inventory without d1 and s1; A burns; follow advice",
    "a failed recovery on a former member": (
        "prepare d1; a3 dies; replace a3 by s1; power lost at A; "
        f"start_over s1 accepting NO_BACKUP:s1:records,STRANDED_MEMBER:s1:c1; {WITHOUT_A}"
    ),
    "a failed recovery with a second node": (
        f"prepare d1; {RESTORE_FAILS}; fail_over d1; expand s1 with d1; {WITHOUT_A}"
    ),
    "an isolation that was removed manually and cannot be probed": (
        "the store reaches no API; prepare d1; power lost at A; fail_over d1; clients write to d1; power back at A; "
        "clients led to a1; follow advice"
    ),
    "a powered-off second recovery": f"{FAILED_OVER}; start_over d2; d2 dies; follow advice",
    "a recovery behind a wrong address": f"{FAILED_OVER}; start_over d2; d2 has the address of a3; follow advice",
    "a running member that a move has declared dead": (
        "prepare d1; move to a1,a2,d2 cut after redirect; follow advice without d1,d2,s1"
    ),
    "an unprepared host while the DR node is down": (
        "prepare d1; power lost at A; open d2 accepting IS_IT_OFF:c1,NO_BACKUP:d2:records; d1 dies; A burns; "
        "follow advice"
    ),
    "a load balancer that points to a failed recovery": (
        f"{BALANCER}; prepare d1; {RESTORE_FAILS}; fail_over d1; clients led to d1; follow advice"
    ),
    "a waiting backup and a read-only store": (
        "prepare d1; backup of a1; A burns; store becomes read-only; follow advice"
    ),
    "a manual restore behind a load balancer": (
        f"{BALANCER}; prepare d1; {RESTORE_FAILS}; fail_over d1; clients write to d1; {WITHOUT_A}"
    ),
    "a service name that points to a failed recovery on the wrong host": (
        f"{SAVED}; {RESTORE_FAILS}; fail_over d1; clients led to d1; production upgraded; {WITHOUT_A}"
    ),
    "a powered-off recovery at the destination of a move": (
        "prepare d2; lead to d1,d2,s1 cut after 2; fail_over d2; power lost at B; follow advice"
    ),
    "a recovery on a former member whose peers can be started": (
        "a3 dies; replace a3 by s1; backup of a1; ship; A burns; start_over s1 accepting STRANDED_MEMBER:s1:c1; "
        "follow advice"
    ),
    "a production cluster that can never regain its quorum": (
        f"{BALANCER}; {SAVED}; replace a3 by d2; fail_over d1; clients led to d1; A burns; follow advice"
    ),
    "a removed member as the only host that can decrypt a backup": (
        "move to a1,a2,a3,d2,s1; replace a3 by a2; follow advice and fail back; follow advice without d1,d2,s1"
    ),
    "a second recovery while the replaced cluster has the latest write": (
        "the isolation lets the store through; prepare d1; prepare d2; write; power lost at A; "
        "open d1 before 2 accepting IS_IT_OFF:c1; fail_over d2; follow advice"
    ),
    "a lost failback destination and a member with a wrong address": (
        f"{FAILED_OVER}; {GROWN}; A burns; power back at A; join at a1,a2,a3 cut after 5; "
        f"d2 has the address of a3; {WITHOUT_A}"
    ),
    "a powered-off recovery without data": (
        "prepare d1; prepare d2; power lost at A; open d1 before 2 accepting IS_IT_OFF:c1; "
        "fail_over d2 cut after create; d2 dies; follow advice"
    ),
    "a recovery without data behind a wrong address": (
        f"{WORDLESS}; prepare d1; prepare d2; power lost at A; open d1 before 2 accepting IS_IT_OFF:c1; fail_over d2; "
        "d2 has the address of a3; follow advice"
    ),
    "a member that holds a cancelled recovery": (
        f"{FAILED_OVER}; power back at A; prepare a1 accepting RETIRED_MEMBER:a1:c1,WRITES_MISSING:c1 "
        "after back_up: power lost at the site of the store; follow advice without d1,s1"
    ),
    "a lost DR site that never got the clients, and an unreachable production": (
        f"{REDIRECT_FAILS}; {FAILED_OVER}; power back at A; controller cut off from A; "
        "power lost at the site of the store; follow advice without d1,d2,s1"
    ),
    "a failback from one node to one node": (
        "prepare d1; prepare d2; power lost at A; open d1 before 2 accepting IS_IT_OFF:c1; d1 burns; "
        "inventory without d1 and s1; follow advice and fail back"
    ),
    "a service name that points to a wiped member": (
        "prepare d1; replace a3 by d1 after remove: clients write to d1; A burns; "
        "prepare d1 accepting STRANDED_MEMBER:d1:c1; follow advice"
    ),
    "a guest that is lost during a move": (
        "prepare d1; prepare d2 cut after join_as_guest; lead to a1,a2,a3; follow advice without d1,d2,s1"
    ),
    "an empty dsm_nodes after a move": "prepare d1; move to d1,d2,s1; inventory without A; follow advice",
    "an unmounted store after a move behind a load balancer": (
        f"{BALANCER}; prepare d1; move to d1,d2,s1; store not mounted; follow advice"
    ),
    "an unmounted store, and only a new member survives": (
        f"prepare d1; replace a3 by s1 cut after redirect; store not mounted; {BALANCER}; {WITHOUT_A}"
    ),
    "a failed recovery on a member, which blocks the recovery on the DR node": (
        "prepare d1; a3 dies; replace a3 by s1; A burns; "
        "start_over s1 accepting NO_BACKUP:s1:records,STRANDED_MEMBER:s1:c1; fail_over d1; follow advice"
    ),
    "a load balancer that points to the lost site, and an isolated second recovery": (
        f"{BALANCER}; the store reaches no API; prepare d1; prepare d2; write; power lost at A; "
        "open d1 before 2 accepting IS_IT_OFF:c1; power back at A; clients led to a1; power lost at A; fail_over d2; "
        "follow advice"
    ),
    "a manual restore with a second node behind a load balancer": (
        f"{BALANCER}; prepare d1; power lost at A; {RESTORE_FAILS}; fail_over d1; expand s1 with d1; "
        f"clients write to d1; {WITHOUT_A}"
    ),
    "a member of the former production cluster that has joined the new one": (
        f"{SAVED}; power lost at A; fail_over d1; clients write to d1; power back at A; clients led to a1; "
        "replace a3 by d2 after 1: d2 has the address of a3; follow advice and fail back"
    ),
    "a former production cluster that the inventory lacks": (
        f"{FAILED_OVER}; power back at A; inventory without A; follow advice"
    ),
    "a failback whose destination the inventory lacks": (
        f"{FAILED_OVER}; power back at A; join at a1,a2,a3 accepting RETIRED_MEMBER; inventory without A; follow advice"
    ),
    "a service name that needs correcting, and a member with a wrong address": (
        f"{FAILED_OVER}; expand s1 with d1; expand d2 with d1; database of d1 restarts; d2 has the address of a3; "
        "follow advice and fail back"
    ),
    "a load balancer that points to a rehearsal during an outage": (
        f"{BALANCER}; prepare d1; rehearse d1 with s1,d2 cut after join d2; clients led to d1; {WITHOUT_A},d2"
    ),
    "a load balancer that points to a rehearsal": (
        f"{BALANCER}; prepare d1; rehearse d1 with s1,d2 cut after join d2; clients led to d1; follow advice"
    ),
    "earlier data that a load balancer already sends clients to": (
        f"{BALANCER}; prepare d1; start_over d1 before now; clients led to d1; follow advice"
    ),
    "a DR node with the address of an empty host": (
        "prepare d2; power lost at A; d2 has the address of a3; new machine for a3; follow advice without a1,a2,d1"
    ),
    "one running member of a replaced cluster that the inventory does not list": (
        "prepare d1; ship; power lost at A; open d1 accepting IS_IT_OFF:c1; a3 returns; inventory without A; "
        "follow advice"
    ),
    "a lost member with the address of an empty host": (
        "prepare d1; move to d1,d2,s1; d2 has the address of a3; follow advice and fail back without d1,d2,s1"
    ),
    "a lost DR node with the address of an empty host": (
        "prepare d1; prepare d2; power lost at A; d2 has the address of a3; new machine for a3; "
        "follow advice without a1,a2,d2"
    ),
    "a damaged backup, and a good one on a dead delivery host": (
        f"prepare d2; backup of a1; delivery host dies; newest backup damaged; {WITHOUT_A},d1,s1"
    ),
    "a blocked failover, and another DR node that is lost": (
        "prepare d2; no command to redirect clients; follow advice without a1,a2,a3,d1"
    ),
    "a manual restore beside a surviving member": (
        f"prepare d1; power lost at A; {RESTORE_FAILS}; a3 returns; follow advice without a1,a2"
    ),
    "a manual restore beside a surviving member, and no command to redirect clients": (
        f"prepare d1; power lost at A; {RESTORE_FAILS}; a3 returns; fail_over d1; no command to redirect clients; "
        "follow advice without a1,a2"
    ),
    "a stranger on the first day, and an empty dsm_nodes": "inventory without A; somebody uses d2; follow advice",
    "clients on a former production cluster that the inventory lacks": (
        f"prepare d1; ship; power lost at A; {REDIRECT_FAILS}; {OPEN}; power back at A; inventory without A; "
        "follow advice and fail back"
    ),
    "a return to a cluster whose delivery host the store no longer reads": (
        f"{FAILED_OVER}; power back at A; backups configured for B; clients led to a1; follow advice"
    ),
    "a lost recovery, and a standby host that holds the former production cluster": (
        f"{FAILED_OVER}; expand s1 with d1; power back at A; join at a1,a2,a3 accepting RETIRED_MEMBER; follow advice; "
        "move to a1,a2,d2; fail_over d1 after 2: d1 burns; follow advice and fail back without a1,a2,a3,d1"
    ),
    "two unreachable DR nodes, of which one is prepared": f"prepare d2; d2 dies; {WITHOUT_A},d1",
    "a redirection that failed on another member": (
        f"{BALANCER}; prepare d1; ship; power lost at A; {REDIRECT_FAILS}; open d1 accepting IS_IT_OFF:c1; replace"
        " a3 by s1 accepting IS_IT_OFF:c1,NOT_SERVING:s1; follow advice and fail back without a1,a2,a3"
    ),
    "a small production cluster that the inventory does not list": (
        "prepare d1; ship; power lost at A; open d1 accepting IS_IT_OFF:c1; power back at A; join at a1,a2,a3 "
        "accepting RETIRED_MEMBER:a1,RETIRED_MEMBER:a2,RETIRED_MEMBER:a3; move to a1,a2,a3; rehearse d1 after 2: "
        "d1 dies; replace a3 by a2 accepting BELOW_MINIMUM:c2 after 2: the job template keeps what is accepted; "
        "inventory without A; follow advice"
    ),
    "clients on a wider rehearsal's cluster during an outage": (
        "prepare d1; rehearse d1 with s1,d2 cut after join d2; clients led to d1; follow advice without a1,a2,a3"
    ),
    "clients on a rehearsal's cluster during an outage": (
        "prepare d1; rehearse d1 cut after check_keys; clients led to d1; follow advice without a1,a2,a3"
    ),
    "an unfinished failover that would block a preparation": (
        f"prepare d1; ship; power lost at A; {REDIRECT_FAILS}; open d1 accepting IS_IT_OFF:c1; power back at A; no"
        " command to redirect clients; power lost at A; follow advice"
    ),
    "an empty dsm_nodes and a store that has missed the failover": (
        "prepare d1; ship; power lost at A; open d1 accepting IS_IT_OFF:c1; store not mounted; declare d1 "
        "accepting OTHER_STORE:c2; inventory without A; follow advice"
    ),
    "an outage of both sites after clients have moved": (
        "prepare d1; power lost at A; fail_over d1; clients write to d1; power lost at the site of the store; "
        "follow advice and fail back"
    ),
    "a recovery on a member while there is no DR node": (
        "prepare d1; ship; power lost at A; open d1 accepting IS_IT_OFF:c1; expand d2 with d1; production "
        "upgraded; A burns; power back at A; upgrade A; join at a1,a2,a3; inventory without d1 and s1; follow "
        "advice; DSM starts later than a run waits; start_over d2; follow advice and fail back"
    ),
    "a stranger on the last host that could join a restored cluster": (
        f"prepare d1; the join command fails after the node has entered the ring; somebody uses d2; {WITHOUT_A}"
    ),
    "a stranger on one standby host, and another that is lost": f"prepare d1; somebody uses d2; {WITHOUT_A},s1",
    "a former production cluster with members at both sites": (
        "prepare d1; backup of a1; ship; power lost at A; fail_over d1; clients write to d1; power back at A; "
        "clients led to a1; move to a1,a2,a3,d2,s1; replace a3 by d2; follow advice and fail back"
    ),
    "a full store that would block the last backup": (
        "DSM needs minutes to start; prepare d1; ship; power lost at A; open d1 accepting IS_IT_OFF:c1; power "
        "back at A; power lost at A; power back at A; a3 dies; store full; follow advice and fail back"
    ),
}


@pytest.mark.parametrize("case", MISADVISED)
def test_the_advice_restores_service_where_it_once_failed(case: str) -> None:
    walked = walk(MISADVISED[case])
    assert walked.end in (End.PROTECTED, End.NEEDS_HARDWARE), (walked.findings, list(map(str, walked.moves)))
    assert walked.world.used()


@pytest.mark.parametrize(
    "return_to_a",
    [
        "store full; abort d1 accepting WAS_OPENED:c2,WRITES_MISSING:c2",
        "store dies; declare a1; d1 dies; store returns",
    ],
)
def test_the_store_learns_that_production_has_returned_to_the_former_cluster(return_to_a: str) -> None:
    used = f"{FAILED_OVER}; write; backup of d1; ship; power back at A; clients led to a1"
    walked = walk(f"{used}; {return_to_a}; follow advice")
    assert (walked.end, walked.findings) == (End.PROTECTED, ())
    assert walked.world.stores["store"].log.state.accepted_fingerprint == "c1"


@pytest.mark.parametrize(
    ("losses", "is_mentioned"), [("s1 dies", True), ("s1 dies; d2 dies", True), ("s1 dies; d1 dies; d2 dies", False)]
)
def test_a_restore_on_a_survivor_is_the_last_resort_if_a_site_is_lost_during_a_move(losses, is_mentioned):
    moving = f"{FAILED_OVER}; {GROWN}; join at a1,a2,a3 accepting RETIRED_MEMBER; lead to a1,a2,a3"
    (outage,) = [
        work for work in follower.list_open_work(play(f"{moving}; A burns; {losses}")) if work.code == "OUTAGE"
    ]
    details = " ".join(step.detail for way in outage.ways for step in way.first)
    assert ("wipe one surviving member" in details) == is_mentioned


@pytest.mark.parametrize(
    "losses",
    [
        "follow advice without d1",
        "power back at A; follow advice without d1,d2,s1",
        "power back at A; salvage; power lost at A; follow advice without d1,a3",
    ],
)
def test_the_advice_keeps_the_writes_of_a_lost_restored_cluster(losses):
    story = f"{FAILED_OVER}; write; backup of d1; ship"
    written = play(story).clusters["c2"].data
    walked = walk(f"{story}; d1 burns; {losses}")
    assert walked.findings == ()
    assert written <= walked.world.clusters[walked.world.used()].data


def test_the_advice_upgrades_a_dr_node_that_cannot_report_its_version_before_it_joins():
    world = play("prepare d1; empty hosts tell no release; production upgraded")
    (gap,) = [work for work in follower.list_open_work(world) if work.code == "NO_DR_NODE"]
    assert [step.action for step in gap.ways[-1].first] == [Action.INSTALL]


@pytest.mark.parametrize("fault", ["store full", "store becomes read-only", "store dies"])
def test_a_running_cluster_that_the_store_cannot_record_yet_is_not_an_outage(fault: str) -> None:
    world = play(f"{BALANCER}; {fault}; somebody uses d2")
    assert [work.code for work in follower.list_open_work(world)] == [Kind.STORE_UNUSABLE]


def test_an_inventory_without_production_hosts_still_gets_a_failover() -> None:
    walked = walk(f"{SAVED}; power lost at A; inventory without A; {WITHOUT_A}")
    assert walked.moves[0].way.command.playbook == "fail_over"


# -- the follower -----------------------------------------------------------------------------------------------------


def without_manual_steps(work: Work) -> list[Way]:
    return [way._replace(first=()) for way in work.ways]


def with_useless_command(_work: Work) -> list[Way]:
    return [Way(command=AnsibleCommand("ship_backups", {}))]


def preparing_a_spare_node(_work: Work) -> list[Way]:
    return [Way(command=AnsibleCommand("prepare_dr_node", {"dsm_confirm": "s1"}))]


def blocked(work: Work) -> list[Way]:
    return [way._replace(blocked=(Problem("VERSION", ""),)) for way in work.ways]


def powering_off_production(_work: Work) -> list[Way]:
    return [Way(first=(ManualStep(Action.POWER_OFF, PRODUCTION),))]


@pytest.mark.parametrize(
    ("rule", "story", "kind", "fault"),
    [
        (LOOP, "prepare d1; a3 dies", Kind.MEMBER_DOWN, without_manual_steps),
        (UNANNOUNCED, "production upgraded", Kind.NO_DR_NODE, without_manual_steps),
        (UNANNOUNCED, "backup of a1; ship", Kind.NO_DR_NODE, preparing_a_spare_node),
        (STILL_OPEN, "backup of a1; ship", Kind.NO_DR_NODE, with_useless_command),
        (NOTHING_TO_DO, "backup of a1; ship", Kind.NO_DR_NODE, lambda _work: None),
        (NOTHING_TO_DO, "prepare d1; a3 dies", Kind.MEMBER_DOWN, lambda _work: None),
        (NO_WAY, "backup of a1; ship", Kind.NO_DR_NODE, blocked),
        ("serving", "backup of a1; ship", Kind.NO_DR_NODE, powering_off_production),
    ],
)
def test_broken_advice_is_noticed(rule: str, story: str, kind: Kind, fault: Fault) -> None:
    assert walk(f"{story}; follow advice").end is End.PROTECTED
    with broken_advice(kind, fault):
        walked = walk(f"{story}; follow advice")
    assert [finding.rule for finding in walked.findings] == [rule]


def test_the_search_reports_broken_advice_with_a_line_that_replays_it() -> None:
    with broken_advice(Kind.NO_DR_NODE, lambda _work: None):
        search = Search(seed=1)
        search.follow_advice(10)
        report = next(text for text in search.report(0) if text.startswith(NOTHING_TO_DO))
        replayed = walk(report.split('--replay "')[1].rstrip('"'))
    assert report.startswith(str(replayed.findings[0]))


def test_the_operator_ships_a_waiting_backup_rather_than_giving_up_its_writes() -> None:
    walked = walk(f"prepare d1; write; backup of a1; {WITHOUT_A}")
    assert walked.world.clusters[walked.world.used()].data == {1}


def test_the_operator_does_not_override_a_refusal_that_protects_the_only_copy_of_a_write() -> None:
    def wiping_a1(_work: Work) -> list[Way]:
        steps = (ManualStep(Action.START, ("a1",)), ManualStep(Action.ADD_TO_GROUP, ("a1",), "dsm_dr_nodes"))
        command = AnsibleCommand("prepare_dr_node", {"dsm_confirm": "a1", "dsm_attested_by": "Ada"})
        return [Way(first=steps, command=command)]

    story = f"{SAVED}; write; power lost at A; {OPEN}; expand s1 with d1; expand d2 with d1"
    with broken_advice(Kind.NO_DR_NODE, wiping_a1):
        assert walk(f"{story}; follow advice without a3").end is End.KEEPS_DATA
        # Without the other two members, that write can no longer be recovered.
        assert walk(f"{story}; follow advice without a2,a3").end is End.PROTECTED


def test_the_model_knows_which_playbooks_refuse_an_outdated_inventory() -> None:
    playbooks = Path(__file__).resolve().parents[2] / "playbooks"
    for name in (*NEED_CURRENT_INVENTORY, "abort_recovery", "expand_cluster", "fail_over", "ship_backups"):
        first_play = yaml.safe_load((playbooks / f"{name}.yml").read_text())[0]
        assert (first_play["vars"]["dsm_if_outdated"] == "refuse") == (name in NEED_CURRENT_INVENTORY), name


def test_discover_moves_the_former_production_to_the_home_group() -> None:
    walked = walk(f"{FAILED_OVER}; {WITHOUT_A}")
    assert Groups(*map(tuple, map(sorted, walked.world.groups))) == Groups(("d1", "d2", "s1"), (), (), PRODUCTION)


@pytest.mark.parametrize(
    ("story", "exposure"),
    [
        ("prepare d1", ""),
        ("this DSM deletes the copy of who leaves; prepare d1; backup of a1; ship", ""),
        ("prepare d1; power lost at A", "clients are not served"),
        (f"{FAILED_OVER}; {GROWN}", "a second cluster with production's keys can take writes"),
        ("prepare d1; power lost at A; fail_over d1; clients led to d1", "production makes no backups"),
        ("prepare d1; store full", "new backups cannot reach the store"),
        ("", "the store has no backup of production"),
        ("prepare d1; a3 dies", "production has too few running members"),
        ("prepare d1; d1 dies", "no DR node can restore production"),
        ("prepare d1; key rotated", "no DR node can restore production"),
        ("prepare d1; production upgraded", "no DR node can restore production"),
    ],
)
def test_protection_is_judged_from_the_truth(story: str, exposure: str) -> None:
    assert find_exposure(play(story)) == exposure
