# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each clause of the questions about a goal, with a case on either side. `make mutations` shows if one is missing."""

from __future__ import annotations

from plan_sites import (
    accepted_recovery,
    backup,
    cases,
    empty_recovery,
    former,
    names,
    production,
    recovery,
    rehearsal,
    site,
    unknown,
    with_host,
)

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts import goal_facts
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.goal_facts import MoveSides
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal, Step
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.store_steps import TAKE_LAST_BACKUP

ABORT = Goal("abort", "d1")
START_OVER = Goal("fail_over", "d1", start_over=True)
#: Accepted, and then an interrupted cancellation has made the replaced cluster production again
TAKEN_BACK = accepted_recovery(generation=1, replaces=2)
REPLACED_SINCE = accepted_recovery(generation=1, replaces=0)


@cases(
    "goal cluster given_up",
    {
        "a recovery": (ABORT, recovery(), True),
        "an empty one": (ABORT, empty_recovery(), True),
        "a rehearsal": (ABORT, rehearsal(), True),
        "a rehearsal on another host": (ABORT, rehearsal("d2"), True),
        "not a recovery on another host": (ABORT, recovery("d2"), False),
        "unless no host is named": (Goal("abort"), recovery("d2"), True),
        "an accepted one on the named host": (ABORT, accepted_recovery(), True),
        "not an accepted one if the named host is silent": (ABORT, accepted_recovery("d2"), False),
        "not an accepted one if the named host has another cluster": (Goal("abort", "o1"), accepted_recovery(), False),
        "one that was taken back": (ABORT, TAKEN_BACK, True),
        "not one that was replaced since": (ABORT, REPLACED_SINCE, False),
        "not a production that others created": (Goal("abort", "p1"), production(), False),
        "not an unknown cluster": (ABORT, unknown(), False),
    },
)
def test_a_cancellation_gives_up_rehearsals_and_the_named_recovery(goal, cluster, given_up):
    assert goal_facts.is_given_up(goal, cluster, site(former(), cluster)) is given_up


@cases(
    "goal cluster given_up",
    {
        "a recovery": (START_OVER, recovery(), True),
        "also while opening": (START_OVER._replace(kind="open"), recovery(), True),
        "one that is production": (START_OVER, accepted_recovery(), True),
        "not one that was replaced since": (START_OVER, REPLACED_SINCE, False),
        "not a rehearsal": (START_OVER, rehearsal(), False),
        "not a production that others created": (START_OVER._replace(host="p1"), production(), False),
        "not one on another host": (START_OVER, recovery("d2"), False),
        "not without the wish": (Goal("fail_over", "d1"), recovery(), False),
        "not in another goal": (START_OVER._replace(kind="prepare"), recovery(), False),
    },
)
def test_starting_over_gives_up_the_recovery_on_the_named_host(goal, cluster, given_up):
    assert goal_facts.is_given_up(goal, cluster, site(cluster)) is given_up


@cases(
    "goal seen is_former",
    {
        "a member": (Goal("prepare", "d1"), site(former("d1 o2 o3")), True),
        "an empty host": (Goal("prepare", "d1"), site(former(), empty="d1"), False),
        "a removed node": (Goal("prepare", "d1"), with_host(site(former()), "d1", cluster="old"), False),
        "a member of production": (Goal("prepare", "d1"), site(production("d1")), False),
        "of a recovery that was taken back": (Goal("prepare", "d1"), site(TAKEN_BACK), True),
        "which this run gives up": (ABORT, site(TAKEN_BACK), False),
    },
)
def test_members_of_a_former_production_hold_its_last_writes(goal, seen, is_former):
    assert goal_facts.is_former_member("d1", goal, seen) is is_former
    assert goal_facts.holds_last_writes("d1", goal, seen) is is_former


def having_tried(cluster, after_backup):
    return Goal("prepare", "o1", last_backups=(Step(TAKE_LAST_BACKUP, cluster=cluster, after_backup=after_backup),))


LAST = [backup(2, of="old", is_last=True)]


@cases(
    "goal seen saved",
    {
        "this run has taken its last backup": (having_tried("old", 1), site(former(), backups=LAST), True),
        "an earlier run has": (Goal("prepare", "o1"), site(former(), backups=LAST), False),
        "and this one has failed": (having_tried("old", 2), site(former(), backups=LAST), False),
        "this run has saved another cluster": (having_tried("rec", 1), site(former(), backups=LAST), False),
        "its majority is wiped": (Goal("prepare", "o1"), site(former(), empty="o2 o3", backups=LAST), True),
        "or dead": (Goal("move", dead_nodes=names("o3")), site(former(), empty="o2", backups=LAST), True),
        "and it was never saved": (Goal("prepare", "o1"), site(former(), empty="o2 o3"), False),
    },
)
def test_a_last_backup_is_the_last_until_its_cluster_may_have_served_again(goal, seen, saved):
    assert goal_facts.has_saved_all_writes(goal, seen.clusters["old"], seen) is saved
    assert goal_facts.holds_last_writes("o1", goal, seen) is not saved


def test_a_run_tries_one_last_backup_of_each_cluster():
    assert goal_facts.has_tried_last_backup(having_tried("old", 1), former())
    assert not goal_facts.has_tried_last_backup(having_tried("rec", 1), former())
    assert not goal_facts.has_tried_last_backup(ABORT, former())


@cases(
    "seen can",
    {
        "all is there": (site(former()), True),
        "no quorum": (site(former(quorum=False)), False),
        "no store": (site(former(), store=None), False),
        "a restored recovery": (site(recovery(name="old")), True),
        "no run has restored it": (site(recovery(name="old", restored="")), False),
        "no command": (site(former(), unset=names("dsm_backup_now_argv")), False),
    },
)
def test_a_last_backup_takes_a_quorum_a_store_and_a_command(seen, can):
    assert goal_facts.can_take_last_backup(seen.clusters["old"], seen) is can


FAIL_OVER = Goal("fail_over", "d1")
PREPARE = Goal("prepare", "d1")


@cases(
    "goal seen needs",
    {
        "a recovery that is cancelled": (ABORT, site(recovery()), True),
        "also an accepted one": (ABORT, site(accepted_recovery()), True),
        "one that a failover replaces": (FAIL_OVER, site(empty_recovery(has_failed=True, restored_on="d1")), True),
        "not one whose creation has failed": (FAIL_OVER, site(empty_recovery(has_failed=True)), False),
        "unless it became production later": (ABORT, site(accepted_recovery(has_failed=True)), True),
        "a recovered production without a quorum": (PREPARE, site(accepted_recovery(quorum=False)), True),
        "not one that works, which nobody can wipe": (FAIL_OVER, site(accepted_recovery()), False),
        "not a node that it has removed": (
            PREPARE,
            with_host(site(accepted_recovery("d2", quorum=False)), "d1", cluster="rec"),
            False,
        ),
        "not a recovery in a goal that never wipes one": (PREPARE, site(recovery(quorum=False)), False),
        "not a former production": (FAIL_OVER, site(accepted_recovery(generation=1, quorum=False)), False),
        "not a production that others created": (FAIL_OVER, site(production("d1", quorum=False)), False),
        "not an empty host": (ABORT, site(empty="d1"), False),
        "not one that is seen to be isolated": (ABORT, site(recovery(), service="p1", isolated="d1"), False),
        "not its second host": (ABORT._replace(wiped=names("rec")), site(recovery()), False),
        "not the cluster of this run": (FAIL_OVER, site(empty_recovery(is_own=True)), False),
        "unless clients use it": (FAIL_OVER, site(empty_recovery(is_own=True), service="d1"), True),
        "or have used it, in a playbook that goes on": (
            ABORT,
            site(recovery(is_own=True, was_opened=True), service="p1"),
            True,
        ),
        "a rehearsal that clients may use": (PREPARE, site(rehearsal()), True),
        "also after a failed restore": (PREPARE, site(rehearsal(restored="", has_failed=True)), True),
        "not one that never got a backup": (PREPARE, site(rehearsal(restored=""), isolated="d1"), False),
        "unless it has lost its isolation": (PREPARE, site(rehearsal(restored="")), True),
        "also while DSM is not running": (PREPARE, site(rehearsal(quorum=False), production(), service="p1"), True),
        "also in the run that restored it": (PREPARE, site(rehearsal(is_own=True), production(), service="p1"), True),
        "which asks nothing while it is isolated": (
            PREPARE,
            site(rehearsal(is_own=True), isolated="d1", service_answers=True),
            False,
        ),
        "not one without any sign of clients": (ABORT, site(rehearsal(), isolated="d1"), False),
    },
)
def test_what_clients_can_have_written_to_needs_a_token(goal, seen, needs):
    assert bool(goal_facts.explain_wipe_token(goal, "d1", seen)) is needs


@cases(
    "accepted cluster said",
    {
        "for this cluster": ("KEY_DID_NOT_OPEN:rec", empty_recovery(restoring="b1"), True),
        "for another": ("KEY_DID_NOT_OPEN:old", empty_recovery(restoring="b1"), False),
        "for all": ("KEY_DID_NOT_OPEN", empty_recovery(restoring="b1"), False),
        "DSM has started since": ("KEY_DID_NOT_OPEN:rec", recovery(), False),
    },
)
def test_only_a_person_says_that_a_slow_start_is_a_closed_key(accepted, cluster, said):
    assert goal_facts.is_said_not_to_decrypt(FAIL_OVER._replace(accept=names(accepted)), cluster) is said


@cases(
    "accepted cluster said",
    {
        "for this cluster": ("HALF_DONE:rec", empty_recovery(has_failed=True), True),
        "for all": ("HALF_DONE", empty_recovery(has_failed=True), False),
        "its restore can go on": ("HALF_DONE:rec", empty_recovery(restoring="b1"), False),
    },
)
def test_only_a_person_says_that_a_restore_was_finished_by_hand(accepted, cluster, said):
    assert goal_facts.is_said_to_be_restored(FAIL_OVER._replace(accept=names(accepted)), cluster) is said


def test_a_cluster_is_named_by_the_confirmed_host_if_that_has_it():
    seen = site(recovery("d1 d2"), rehearsal("d3"))
    assert goal_facts.choose_host_to_name(ABORT, "d2", seen) == "d1"
    assert goal_facts.choose_host_to_name(ABORT, "d3", seen) == "d3"


MOVE = Goal("move", hosts=("p1", "n1"))


@cases(
    "goal seen staying leaving",
    {
        "wanted members stay": (MOVE, site(production(), empty="n1"), "p1", "p2 p3"),
        "also if they are silent": (MOVE, site(production(), silent="p1"), "p1", "p2 p3"),
        "or have another name": (MOVE, with_host(site(production()), "n1", name="p2"), "p1 p2", "p3"),
        "nobody without a quorum": (MOVE, site(production(quorum=False)), "", ""),
        "nobody in another goal": (MOVE._replace(kind="expand"), site(production()), "", ""),
    },
)
def test_a_move_divides_the_present_members(goal, seen, staying, leaving):
    assert goal_facts.find_move_sides(goal, seen) == MoveSides(names(staying), names(leaving))


@cases(
    "staying leaving equal majority",
    {
        "nobody": ("", "", False, False),
        "one each": ("n1", "p1", True, False),
        "fewer stay": ("n1", "p1 p2", False, False),
        "more stay": ("n1 n2", "p1", False, True),
    },
)
def test_the_new_site_has_the_majority_only_after_both_were_equal(staying, leaving, equal, majority):
    sides = MoveSides(names(staying), names(leaving))
    assert (sides.are_equal, sides.new_site_has_majority) == (equal, majority)


@cases(
    "allowed node may",
    {
        "no list": (None, "p1", True),
        "an empty list": (names(""), "p1", False),
        "named as a host": (names("alias"), "p1", True),
        "named as a node that is no host": (names("p3"), "p3", True),
        "another one is named": (names("p2"), "p1", False),
    },
)
def test_a_node_may_leave_if_one_of_its_names_is_allowed(allowed, node, may):
    seen = with_host(site(production(), silent="p3"), "alias", name="p1")
    assert goal_facts.may_leave(Goal("move", may_leave=allowed), node, seen) is may
