# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each clause of the rules that keep a move or a replacement from shrinking production, with a case on either side."""

from __future__ import annotations

from plan_sites import HARD, IN_WORDS, Refused, cases, list_reruns, names, production, site, verdict, with_host

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import build_rerun
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import DELAY
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.goals.goal_rules import (
    move_is_meant,
    replacement_keeps_the_size,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal, Step
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.member_steps import JOIN

TOO_FEW = Refused("BELOW_MINIMUM", "prod", DELAY, IN_WORDS)
NOT_CONFIRMED = Refused("CONFIRM_MISSING", "", HARD, build_rerun(dsm_confirm="p1,p2,p3"))
WRONGLY_CONFIRMED = Refused("CONFIRM_OTHER_HOST", "", HARD, build_rerun(dsm_confirm="p1,p2,p3"))
HEALTHY = site(production(), empty="n1 n2 n3")
P2_FOR_P3 = Goal("replace", "p2", broken_node="p3")


def move(hosts="n1 n2 n3", confirmed="p1 p2 p3", dead=""):
    return Goal("move", hosts=tuple(hosts.split()), may_leave=names(confirmed), dead_nodes=names(dead))


@cases(
    "goal seen expected",
    {
        "three stay, and all others are confirmed": (move(), HEALTHY, []),
        "two stay": (move("n1 n2"), HEALTHY, [TOO_FEW]),
        "three names of two machines": (move(), with_host(HEALTHY, "n3", name="n2"), [TOO_FEW]),
        "nobody leaves a small cluster": (move("p1 p2"), site(production("p1 p2")), []),
        "one is not confirmed": (move(confirmed="p1 p2"), HEALTHY, [NOT_CONFIRMED]),
        "none is confirmed": (move(confirmed=""), HEALTHY, [NOT_CONFIRMED]),
        "all may leave": (move()._replace(may_leave=None), HEALTHY, []),
        "a dead one is not wiped": (move(confirmed="p1 p2", dead="p3"), HEALTHY, []),
        "only a dead one leaves": (move("p1 p2 n1", confirmed="n1", dead="p3"), HEALTHY, []),
        "one that stays is confirmed": (move(confirmed="p1 p2 p3 n1"), HEALTHY, [WRONGLY_CONFIRMED]),
        "both reasons at once": (move("n1 n2", confirmed=""), HEALTHY, [NOT_CONFIRMED, TOO_FEW]),
    },
)
def test_a_move_is_meant(goal, seen, expected):
    assert verdict(move_is_meant(goal, seen)) == expected


@cases("move_to variable", {"a failback": ("", "dsm_home_nodes"), "another move": ("n1,n2", "dsm_move_to")})
def test_the_fix_for_too_few_nodes_names_the_variable_that_lists_them(move_to, variable):
    (refusal,) = move_is_meant(move("n1 n2")._replace(move_to=move_to), HEALTHY)
    assert variable in refusal.remedy.split()


def test_the_remedy_confirms_all_nodes_that_a_move_wipes():
    (refusal,) = move_is_meant(move(confirmed="p1", dead="p3"), HEALTHY)
    assert list_reruns(refusal) == [{"dsm_confirm": "p1,p2"}]


@cases(
    "goal seen expected",
    {
        "the new node is a member": (P2_FOR_P3, HEALTHY, [TOO_FEW]),
        "three others stay": (P2_FOR_P3, site(production("p1 p2 p3 p4")), []),
        "one of these is a guest": (P2_FOR_P3, site(production("p1 p2 p3 d1", guests="d1")), [TOO_FEW]),
        "the new node is empty": (P2_FOR_P3._replace(host="n1"), HEALTHY, []),
        "it is empty, and still listed": (P2_FOR_P3, site(production(), empty="p2"), []),
        "it is only a guest": (P2_FOR_P3, site(production(guests="p2")), []),
        "this run has joined it": (P2_FOR_P3._replace(done=(Step(JOIN, "p2"),)), HEALTHY, []),
        "production has no quorum": (P2_FOR_P3, site(production(quorum=False)), []),
        "another goal": (P2_FOR_P3._replace(kind="expand"), HEALTHY, []),
    },
)
def test_a_replacement_keeps_the_size(goal, seen, expected):
    assert verdict(replacement_keeps_the_size(goal, seen)) == expected
