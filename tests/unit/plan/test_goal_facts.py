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

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan import goal_facts
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.goal_facts import Sides
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.plan_types import Goal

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
        "a recovery on another host": (ABORT, recovery("d2"), True),
        "an accepted one on the named host": (ABORT, accepted_recovery(), True),
        "not an accepted one if the named host is silent": (ABORT, accepted_recovery("d2"), False),
        "not an accepted one if the named host has another cluster": (Goal("abort", "o1"), accepted_recovery(), False),
        "one that was taken back": (ABORT, TAKEN_BACK, True),
        "not one that was replaced since": (ABORT, REPLACED_SINCE, False),
        "not a production that others created": (Goal("abort", "p1"), production(), False),
        "not an unknown cluster": (ABORT, unknown(), False),
    },
)
def test_a_cancellation_gives_up_what_is_unaccepted_and_the_named_recovery(goal, cluster, given_up):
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


def test_they_no_longer_do_once_the_store_has_its_last_backup():
    seen = site(former(), backups=[backup(of="old", is_last=True)])
    assert goal_facts.is_former_member("o1", Goal("prepare", "o1"), seen)
    assert not goal_facts.holds_last_writes("o1", Goal("prepare", "o1"), seen)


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
    assert goal_facts.sides(goal, seen) == Sides(names(staying), names(leaving))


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
    sides = Sides(names(staying), names(leaving))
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
