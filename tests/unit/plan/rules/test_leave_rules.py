# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each clause of the rules of a removal, with a case on either side. `make mutations` shows if one is missing."""

from __future__ import annotations

from plan_sites import HARD, Refused, cases, names, production, site, start, verdict, with_host, words

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import DATA_LOSS, DELAY
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal, Step
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.replica_count import Keyspace, ReplicaLayout
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules import leave_rules, remedies
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.member_steps import REMOVE

FOUR, FIVE = "p1 p2 p3 p4", "p1 p2 p3 p4 p5"


def against_removing_p1(rule, cluster, service=""):
    return list(rule(Goal("move"), Step(REMOVE, node="p1", cluster="prod"), site(cluster, service=service)))


@cases(
    "service expected",
    {
        "to it alone": ("p1", [Refused("SERVICE_LEADS_HERE", "p1", HARD, remedies.lead_to_another("p1"))]),
        "also to another": ("p1 p2", []),
        "to another": ("p2", []),
        "nowhere": ("", []),
    },
)
def test_the_only_node_behind_the_service_name_stays(service, expected):
    assert verdict(against_removing_p1(leave_rules.clients_keep_a_node, production(), service)) == expected


REPLACE_P1 = Goal("replace", "p2", broken_node="p1")
P2_IS_DOWN = site(production(FIVE, down="p2"))


@cases(
    "goal seen is_refused",
    {
        "it is down": (REPLACE_P1, P2_IS_DOWN, True),
        "both are down": (REPLACE_P1, site(production(FIVE, down="p1 p2")), True),
        "it is up": (REPLACE_P1, site(production(FIVE, down="p1")), False),
        "it was wiped": (REPLACE_P1, with_host(P2_IS_DOWN, "p2", cluster=""), False),
        "its join is unfinished": (REPLACE_P1, with_host(P2_IS_DOWN, "p2", is_joining=True), False),
        "it was removed earlier": (REPLACE_P1, with_host(site(production(FIVE)), "p2", name="former"), False),
        "it is unreachable": (Goal("replace", "n9", broken_node="p1"), P2_IS_DOWN, False),
        "another goal": (Goal("prepare", "p2"), P2_IS_DOWN, False),
    },
)
def test_a_member_that_is_down_replaces_no_other(goal, seen, is_refused):
    refusals = list(leave_rules.replacement_is_up(goal, Step(REMOVE, node="p1", cluster="prod"), seen))
    assert verdict(refusals) == [Refused("NOT_SERVING", "p2", HARD, remedies.check_pods("p2"))] * is_refused
    assert ("p2 cannot replace p1" in words(refusals)) is is_refused


def quorum_lost(hosts):
    return [Refused("QUORUM_LOST", "prod", HARD, start(*filter(None, hosts.split(","))))]


@cases(
    "cluster expected",
    {
        "all are up": (production(), []),
        "it is down itself": (production(down="p1"), []),
        "it helps to remove itself from two": (production("p1 p2"), []),
        "but not if it is down": (production("p1 p2", down="p1"), quorum_lost("")),
        "two of three would be up": (production(FOUR, down="p4"), []),
        "one of two would be up": (production(down="p3"), quorum_lost("p3")),
        "two of four would be up": (production(FIVE, down="p4 p5"), quorum_lost("p4,p5")),
        "two of four are up before": (production(FOUR, down="p1 p4"), quorum_lost("p4")),
        "DSM reports no quorum": (production(quorum=False), quorum_lost("")),
    },
)
def test_a_majority_is_up_before_and_after_a_removal(cluster, expected):
    assert verdict(against_removing_p1(leave_rules.majority_stays, cluster)) == expected


@cases(
    "cluster says",
    {
        "before": (production(FOUR, down="p1 p4"), "2 of 4 members are up"),
        "after": (production(down="p3"), "without p1, 1 of 2 members"),
        "without a quorum": (production(FOUR, down="p1 p4", quorum=False), "without p1, 2 of 3 members"),
    },
)
def test_the_refusal_counts_the_majority_that_is_missing(cluster, says):
    assert says in words(against_removing_p1(leave_rules.majority_stays, cluster))


TOO_SMALL = [Refused("BELOW_MINIMUM", "prod", DELAY, remedies.EXPAND)]


@cases(
    "cluster expected",
    {
        "three remain": (production(FOUR), []),
        "two remain": (production(), TOO_SMALL),
        "two and a guest remain": (production(FOUR, guests="p4"), TOO_SMALL),
        "it is down": (production(down="p1"), []),
        "it is a guest": (production(guests="p1"), []),
    },
)
def test_a_running_member_only_leaves_three_others(cluster, expected):
    assert verdict(against_removing_p1(leave_rules.enough_stay, cluster)) == expected


@cases(
    "cluster expected",
    {
        "a running member": (
            production(),
            [Refused("COPIES_UNKNOWN", "prod", DATA_LOSS, remedies.RERUN)],
        ),
        "one that is down": (production(down="p1"), []),
        "a guest": (production(guests="p1"), []),
    },
)
def test_a_running_member_stays_while_nobody_knows_who_has_copies(cluster, expected):
    assert verdict(against_removing_p1(leave_rules.copies_stay, cluster)) == expected


def with_copies(members, *holders, **fields):
    """Return production with a keyspace for each text of holders, which names a copy for each member."""
    named = {"dc": len(names(members))}
    keyspaces = tuple(Keyspace(f"k{number}", named, names(nodes)) for number, nodes in enumerate(holders))
    return production(members, copies=ReplicaLayout(dict.fromkeys(names(members), "dc"), keyspaces), **fields)


TOO_FEW = [Refused("TOO_FEW_COPIES", "p1", DATA_LOSS, remedies.CHANGE_COPIES)]


@cases(
    "cluster expected",
    {
        "just enough remain": (with_copies("p1 p2 p3", "p1 p2 p3"), []),
        "one too few remains": (with_copies("p1 p2 p3", "p1 p2"), TOO_FEW),
        "a copy that is down does not count": (with_copies("p1 p2 p3", "p1 p2 p3", down="p3"), TOO_FEW),
        "the second keyspace has too few": (with_copies("p1 p2 p3", "p1 p2 p3", "p1 p2"), TOO_FEW),
        "too few, but it has none": (with_copies("p1 p2 p3", "p2"), []),
        "too few, but it is down": (with_copies("p1 p2 p3", "p1 p2", down="p1"), []),
        "the guest of a single node": (with_copies("p1 p2", "p1 p2", guests="p1"), []),
        "the partner of a single node": (with_copies("p1 p2", "p1 p2"), TOO_FEW),
        "the guest of two nodes": (with_copies("p1 p2 p3", "p1 p2", guests="p1"), TOO_FEW),
    },
)
def test_a_node_stays_if_clients_need_its_copy(cluster, expected):
    assert verdict(against_removing_p1(leave_rules.copies_stay, cluster)) == expected
