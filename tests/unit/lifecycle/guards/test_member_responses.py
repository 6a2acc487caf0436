# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The member whose response counts for a cluster, spare nodes that may join, and the hosts of a playbook."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common import member_responses, reason_wording
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.checks import target_checks
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.inventory_filters import (
    check_inventory,
    choose_target_hosts,
)


def answer(host="dc1-n1", *nodes, fingerprint="f", state="full", health=None, ring_known=True, **more):
    full = {"in_kubernetes": True, "ring": "UN"}
    cluster = {
        "fingerprint": fingerprint,
        "state": state,
        "health": health or {},
        "ring_known": ring_known,
        "nodes": [{**full, **node} for node in nodes],
    }
    return {"membership": "member", "inventory_host": host, "cluster": cluster, **more}


MOVING = {
    "whole": (answer("n", {"name": "a"}, {"name": "b", "ring": "DN"}), []),
    "one joins": (answer("n", {"name": "a"}, {"name": "b", "ring": "UJ"}), ["b"]),
    "one leaves": (answer("n", {"name": "a", "ring": "UL"}), ["a"]),
    "one has no database yet": (answer("n", {"name": "a"}, {"name": "b", "ring": None}), ["b"]),
    "the ring could not be asked": (answer("n", {"name": "a", "ring": None}, ring_known=False), []),
    "only the ring knows it": (answer("n", {"name": "192.0.2.7", "in_kubernetes": False}), ["192.0.2.7"]),
    "no answer": ({"unreachable": True}, []),
}


@pytest.mark.parametrize(("result", "moving"), MOVING.values(), ids=MOVING)
def test_nodes_on_their_way_in_or_out_are_seen(result, moving):
    assert member_responses.list_changing_nodes(result.get("cluster", {})) == moving


TOO_OLD = "ansible-core requires a minimum of Python version 3.9. Current version: 3.8.18 (default, Oct 1 2024)[GCC 12]"


BRIDGED = ["172.17.0.1", "192.0.2.5"]


def test_the_first_member_with_a_quorum_speaks_and_the_others_say_why_they_do_not():
    fifth = {"name": "e", "addresses": [BRIDGED[1]]}
    results = [
        {"inventory_host": "a", "unreachable": True, "msg": "no route\nto host"},
        {"inventory_host": "b", "membership": "none"},
        answer("c", state="read_only"),
        answer("d", health={"quorum": {"status": None, "failure": "tls"}}),
        {**answer("e", fifth, health={"quorum": {"status": 204}}, state="down"), "host": {"addresses": BRIDGED}},
        answer("f"),
        {"inventory_host": "g", "failed": True, "msg": TOO_OLD},
    ]
    found = member_responses.summarise_member_responses(results)
    assert (found["member"], found["address"]) == ("e", "192.0.2.5")
    assert "Current version: 3.8.18. Install" in found["problems"][-1]["message"]
    assert [(one["host"], one["code"]) for one in found["problems"]] == [
        ("a", "UNREACHABLE"),
        ("b", "NO_MEMBER"),
        ("c", "NO_QUORUM"),
        ("d", "API_CERTIFICATE"),
        ("g", "PYTHON_TOO_OLD"),
    ]


GROUPS = {"all": ["p1", "dr1", "dr2", "s1"], "nodes": ["p1"], "dr": ["dr1", "dr2"], "store": ["s1"], "none": []}


def test_the_host_that_was_named_or_confirmed_is_meant():
    known = {"dr2": {"dsm_node_name": "oor-dsm2"}}
    assert choose_target_hosts(known, GROUPS, "dr") == "dr1"
    assert choose_target_hosts(known, GROUPS, "dr", confirm="OOR-dsm2") == "dr2"
    assert choose_target_hosts({}, {"dr": ["DR1", "dr1"]}, "dr", confirm="dr1") == "dr1"
    assert choose_target_hosts(known, GROUPS, "dr", confirm="dr2", host="dr1") == "dr1"
    assert choose_target_hosts(known, GROUPS, "dr", confirm="p1", first=False) == "dr"


def test_discover_is_only_suggested_to_people_without_an_inventory():
    (without,) = target_checks.check_inventory({"all": [], "ungrouped": []}, ["dsm_store"])
    (written,) = target_checks.check_inventory({**GROUPS, "dsm_store": []}, ["dsm_store"])
    assert "ansible-playbook" in without.remedy and "ansible-playbook" not in written.remedy
    assert written.remedy.startswith("add your backup store to dsm_store")


INVENTORIES = {
    "nothing is wrong": ({}, []),
    "an empty group": ({"needed": ["none", "missing"]}, ["GROUP_EMPTY"]),
    "a host that does not exist": ({"host": "dr9"}, ["HOST_UNKNOWN"]),
    "a pattern": ({"host": "dr*"}, []),
    "production among the DR nodes": ({"production": "nodes", "set_aside": ["dr", "nodes"]}, ["HOST_IN_BOTH_GROUPS"]),
    "a limit that leaves the host out": (
        {"limit": "dr1", "in_play": ["dr1"], "runs_on": ["dr2"]},
        ["HOST_NOT_IN_LIMIT"],
    ),
    "a limit that leaves one host of the group": ({"limit": "dr1", "in_play": ["dr1"], "runs_on": ["dr"]}, []),
}


def test_each_host_that_the_playbook_runs_on_has_its_variables():
    hostvars = {"dr1": {"dsm_address": "192.0.2.5"}, "dr2": {}, "p1": {}}
    (found,) = target_checks.check_inventory(GROUPS, [], hostvars=hostvars, variables={"dsm_address": ["dr"]})
    assert (found.code, found.message) == ("VARIABLE_MISSING", "dr2 has no dsm_address")


@pytest.mark.parametrize(("given", "codes"), INVENTORIES.values(), ids=INVENTORIES)
def test_an_inventory_that_leaves_nothing_to_do_is_refused(given, codes):
    found = target_checks.check_inventory(GROUPS, **{"needed": ["nodes"], **given})
    assert [reason.code for reason in found] == codes


def test_a_reason_is_one_line_and_a_soft_one_says_how_to_accept_it():
    hard = {"code": "A", "message": "It is gone.", "remedy": "Bring it back."}
    soft = dict(hard, hard=False)
    assert reason_wording.format_reasons([hard]) == ["A: It is gone. Fix: Bring it back."]
    assert reason_wording.format_reasons([soft])[1] == "To override A: rerun with -e dsm_accept=A."


@pytest.mark.parametrize(
    ("backup", "message"),
    [
        ({"scp": {"username": None, "path": "/backup"}}, "dsm_backup.scp lacks username,"),
        ({"scp": {"username": "dsmbackup", "path": ""}}, "dsm_backup.scp lacks path,"),
        ({"scp": None}, "dsm_backup.scp lacks username and path,"),
        ({"s3": {"bucket": "backups"}}, "one, two have no dsm_backup_source"),
    ],
)
def test_a_source_that_cannot_be_derived_is_refused_by_what_the_user_wrote(backup, message):
    hostvars = {host: {"dsm_backup": backup} for host in ("one", "two")}
    needed = {"dsm_backup_source": ["sources"]}
    (found,) = check_inventory({"sources": [*hostvars]}, [], needed, hostvars)
    assert found["code"] == "VARIABLE_MISSING" and found["message"].startswith(message)
