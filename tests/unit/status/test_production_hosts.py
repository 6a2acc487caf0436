# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosts of production, taken from the event log if the inventory lists a production that was replaced."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger import ledger_state
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._status.production_hosts import find_production_hosts

OLD, NEW = "5" * 64, "7" * 64
FIRST = (
    "observed_members",
    {"fingerprint": OLD, "members": [{"name": "a", "addresses": ["192.0.2.1"]}, {"name": "b"}]},
)
RESTORED = ("restored", {"fingerprint": NEW, "backup": "b1", "drill": False, "addresses": ["203.0.113.11/24"]})
ACCEPTED = ("accepted", {"fingerprint": NEW, "by": "Ada"})
GROWN = ("expanded", {"addresses": ["203.0.113.21"]})
BACK = ("accepted", {"fingerprint": OLD, "by": "Ada", "declared": True})
INVENTORY = ("dsm_nodes", ("a", "b"))


def log(*events, known=True):
    head, chained = None, []
    for kind, data in events:
        subject = {"joined": "dr1", "restored": "dr1", "expanded": "spare1"}.get(kind, "x")
        head = ledger_state.build_event(
            head, time="2026-02-01T00:00:00Z", run_id="r", kind=kind, subject=subject, data=data
        )
        chained.append(head)
    return {"known": known, "folded": ledger_state.replay_events(chained).as_dict()}


def asked(events, production=INVENTORY, then="refuse", names=None):
    aside = [("dsm_dr_nodes", ("dr1", "dr2")), ("dsm_spare_nodes", ("spare1",)), ("dsm_home_nodes", ())]
    return find_production_hosts(
        events, [production, *aside], names or {"a": [], "b": [], "dr1": [], "dr2": [], "spare1": []}, then
    )


AGREE = {
    "no store": {},
    "no store in the inventory": {"skipped": True},
    "an empty store": {"known": False},
    "the first production": log(FIRST),
    "a recovery that was not accepted": log(FIRST, RESTORED),
    "another list of nodes": log(("observed_members", {"fingerprint": OLD, "members": [{"name": "z"}]})),
    "declared production again": log(FIRST, RESTORED, ACCEPTED, BACK, FIRST),
}


@pytest.mark.parametrize("events", AGREE.values(), ids=AGREE)
def test_the_inventory_counts_where_no_other_cluster_was_accepted(events):
    found = asked(events)
    assert (found["hosts"], found["outdated"], found["reasons"]) == (["a", "b"], False, [])


def test_a_replaced_production_is_refused_with_the_groups_as_they_should_be():
    found = asked(log(FIRST, RESTORED, ACCEPTED, GROWN))
    assert (found["hosts"], found["outdated"]) == (["dr1", "spare1"], True)
    assert [one["address"] for one in found["endpoints"]] == ["203.0.113.11", "203.0.113.21"]
    (reason,) = found["reasons"]
    assert reason["code"] == "INVENTORY_OUTDATED" and "Ada" in reason["message"]
    assert "dsm_nodes: dr1, spare1; dsm_dr_nodes: dr2; dsm_spare_nodes: no host" in reason["remedy"]
    assert [way["command"]["playbook"] for way in reason["ways"][1:]] == ["discover", "declare_production"]


def test_other_playbooks_go_on_and_say_so():
    found = asked(log(FIRST, RESTORED, ACCEPTED), then="follow")
    assert found["reasons"] == [] and "Production is dr1" in found["told"][0] and "a, b" in found["told"][1]


@pytest.mark.parametrize(("name", "known"), [("rack7", ["DR1."]), ("rack7", ["203.0.113.11"])])
def test_an_inventory_may_know_the_nodes_under_other_names(name, known):
    found = asked(log(FIRST, RESTORED, ACCEPTED), ("dsm_nodes", (name,)), names={name: known})
    assert (found["hosts"], found["outdated"]) == ([name], False)


def test_an_address_that_every_node_has_identifies_none():
    docker = ["172.17.0.1"]
    first = ("observed_members", {"fingerprint": OLD, "members": [{"name": "a"}]})
    restored = ("restored", {**RESTORED[1], "addresses": docker})
    events = log(first, restored, ACCEPTED, ("expanded", {"addresses": docker}))
    assert asked(events, names={"a": docker, "dr1": [], "spare1": []})["hosts"] == ["dr1", "spare1"]


def test_an_inventory_without_production_goes_by_the_event_log():
    """The timers on a store run with such an inventory."""
    found = asked(log(FIRST, RESTORED, ACCEPTED), ("dsm_nodes", ()))
    assert (found["hosts"], found["reasons"], len(found["told"])) == (["dr1"], [], 1)


def members(*names):
    return ("observed_members", {"fingerprint": OLD, "members": [{"name": name} for name in names]})


def test_during_a_move_the_members_in_all_groups_are_production():
    found = asked(log(FIRST, members("a", "b", "spare1")))
    assert (found["hosts"], found["outdated"]) == (["a", "b", "spare1"], False)


def test_after_a_move_the_inventory_is_outdated():
    found = asked(log(FIRST, members("dr1", "spare1")))
    assert (found["hosts"], found["outdated"]) == (["dr1", "spare1"], True)
    assert "dsm_home_nodes: a, b" in found["reasons"][0]["remedy"]


def test_members_with_unknown_names_are_no_sign_of_a_move():
    assert not asked(log(members("y", "z", "spare1")))["outdated"]


def test_a_node_that_is_being_prepared_is_not_production():
    joined = ("joined", {"joined_at": "2026-01-01T00:00:00Z"})
    assert asked(log(FIRST, joined, members("a", "b", "dr1")))["hosts"] == ["a", "b"]


@pytest.mark.parametrize(("home", "then"), [((), ["a", "b"]), (("dr1", "lost"), [])], ids=["away", "back home"])
def test_nodes_that_left_become_dr_nodes(home, then):
    events = log(FIRST, members("dr1"))
    events["folded"]["removed"]["a"] = {"kind": "set_aside", "out": True, "recorded_at": "2026-02-01T00:00:00Z"}
    groups = [("nodes", ("a", "b")), ("dr", ("dr1",)), ("spare", ()), ("home", home)]
    found = find_production_hosts(events, groups, {"a": [], "b": [], "dr1": []}, "follow")
    assert found["groups"] == {"nodes": ["dr1"], "dr": ["a"], "spare": [], "home": then}


def test_a_node_that_has_left_is_no_host_of_production_and_the_groups_follow_a_part_of_a_move():
    events = log(FIRST)
    events["folded"]["accepted_members"] = [{"name": "a"}, {"name": "spare1"}]
    events["folded"]["removed"] = {"b": {"kind": "set_aside", "out": True}}
    found = asked(events)
    assert (found["hosts"], found["outdated"]) == (["a", "spare1"], False)
    assert found["groups"] == {
        "dsm_nodes": ["a", "spare1"],
        "dsm_dr_nodes": ["dr1", "dr2", "b"],
        "dsm_spare_nodes": [],
        "dsm_home_nodes": [],
    }


def failed_back(prepared=True, home=True):
    """Return the log of a restored cluster that has moved from dr1 and spare1 to a and b."""
    events = log(FIRST, RESTORED, ACCEPTED, GROWN)
    folded = events["folded"]
    folded["accepted_members"] = [{"name": "a"}, {"name": "b"}]
    folded["removed"] = {name: {"kind": "set_aside", "out": True} for name in ("dr1", "spare1")}
    folded["joins"] = {"dr1": {}} if prepared else {}
    folded["generations"][-1]["home"] = home
    return events


@pytest.mark.parametrize(
    ("prepared", "home", "dr_nodes", "spares"),
    [
        (True, ("a", "b"), ["dr1"], ["spare1"]),
        (False, ("a", "b"), ["dr1", "spare1"], []),
        (True, (), ["dr1", "spare1"], []),
    ],
    ids=["failback", "no node was ever prepared", "move to another site"],
)
def test_spare_nodes_return_to_their_group_after_a_failback(prepared, home, dr_nodes, spares):
    groups = [("nodes", ("dr1", "spare1")), ("dr", ()), ("spare", ()), ("home", home)]
    names = {"a": [], "b": [], "dr1": [], "spare1": []}
    wanted = find_production_hosts(failed_back(prepared), groups, names, "follow")["groups"]
    assert (wanted["dr"], wanted["spare"]) == (dr_nodes, spares)


def test_only_a_finished_move_to_the_home_site_is_a_failback():
    unfinished = failed_back()
    unfinished["folded"]["move"] = {"hosts": ["a", "b"]}
    assert asked(failed_back())["has_failed_back"]
    assert not asked(unfinished)["has_failed_back"]
    assert not asked(failed_back(home=False))["has_failed_back"]
