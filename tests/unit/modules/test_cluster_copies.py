# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Module cluster_copies: which nodes hold the data, and the repair."""

from __future__ import annotations

from dataclasses import replace

import pytest
from copies_world import KEYSPACES, ClusterCopies, in_pod, tablestats
from fake_node import commands
from worlds import MEMBERS


@pytest.fixture
def world(tmp_path, monkeypatch):
    return ClusterCopies(tmp_path, monkeypatch)


def repairs(world):
    return [(argv[-1], argv[5]) for _name, argv in world.operations.started]


def test_a_node_that_owns_everything_but_has_no_bytes_is_no_holder(world):
    copies = world.call().result["copies"]
    assert copies["datacenters"] == dict.fromkeys(MEMBERS, "dc1")
    assert copies["keyspaces"] == {
        "dsm": {"replication": {"dc1": 3}, "holders": ["dc1-n1", "dc2-n1"]},
        "system_auth": {"replication": {"*": 1}, "holders": list(MEMBERS)},
    }


@pytest.mark.parametrize(
    "answer", [(1, "", "error"), "", tablestats(0, 7)[:15], tablestats(0, 7).replace("Memtable data", "Memory")]
)
def test_holders_are_unknown_if_a_node_is_not_understood(world, answer):
    world.answers[in_pod(1, "tablestats")] = answer
    assert world.call().result["copies"]["keyspaces"]["dsm"] == {"replication": {"dc1": 3}, "holders": None}


def test_a_node_that_gave_no_answer_is_asked_again(world):
    question = in_pod(1, "tablestats")
    answers = iter([(1, "", "error"), world.answers[question]])
    world.answers[question] = lambda _argv: next(answers)
    assert world.call().result["copies"]["keyspaces"]["dsm"]["holders"] == ["dc1-n1", "dc2-n1"]


def test_an_old_cassandra_tells_only_the_holders(world):
    world.answers[in_pod(0, "describecluster")] = world.answers[in_pod(0, "describecluster")].replace(KEYSPACES, "")
    assert world.call().result["copies"]["keyspaces"]["dsm"] == {"replication": None, "holders": ["dc1-n1", "dc2-n1"]}


def test_without_a_control_plane_only_a_repair_fails(world):
    world.answers["kubectl", "get", "nodes"] = (1, "", "etcdserver: request timed out")
    copies = world.call().result["copies"]
    assert copies["cluster"] and copies["datacenters"] is copies["keyspaces"] is None
    assert world.call(repair=True).result["error_code"] == "REPAIR_FAILED"


def test_a_node_that_is_down_holds_nothing_and_prevents_the_repair(world):
    world.answers[in_pod(0, "status")] = world.answers[in_pod(0, "status")].replace("UN  198", "DN  198")
    assert world.call().result["copies"]["keyspaces"]["dsm"]["holders"] == ["dc1-n1"]
    assert "not up on dc2-n1" in world.call(repair=True).result["msg"] and not repairs(world)


def test_every_keyspace_is_repaired_in_every_pod_and_then_read(world):
    planned = world.call(check=True, repair=True).result
    assert planned["changed"] and not planned["repaired"] and not repairs(world)
    result = world.call(repair=True).result
    assert result["repaired"] and result["copies"]["keyspaces"]["dsm"]["holders"] == list(MEMBERS)
    assert repairs(world) == [(name, f"cassandra-{pod}") for name in ("dsm", "system_auth") for pod in range(3)]


@pytest.mark.parametrize("rc", [2, None])
def test_a_failed_repair_stops_and_names_its_command(world, rc):
    world.operations.ends["repair"] = rc
    result = world.call(repair=True).result
    assert result["error_code"] == "REPAIR_FAILED" and len(repairs(world)) == 1
    assert result["remedy"].endswith("cassandra-0 -- nodetool repair -full -pr dsm")


@pytest.mark.parametrize(("running", "started"), [(True, 1), (False, 6)])
def test_only_a_repair_that_still_runs_is_continued(world, running, started):
    world.call(repair=True)
    last = world.operations.records["repair"]
    world.operations.records["repair"] = replace(last, running=running, note={**last.note, "done": 4})
    world.operations.started.clear()
    assert world.call(repair=True).result["repaired"] and len(repairs(world)) == started


def test_steps_run_before_the_copies_are_read(world):
    steps = [{"name": "alter", "argv": ["alter", "{datacenter}={copies}"]}, {"name": "fetch", "argv": ["on", "{node}"]}]
    world.params.update(steps=steps, node="n 3", datacenter="dc1", copies=0)
    assert world.call(node=None).result["error_code"] == "TEMPLATE_PLACEHOLDER"
    assert world.call(check=True).result["changed"] and not world.operations.started
    assert world.call().result["copies"]["keyspaces"]["dsm"]["holders"] == list(MEMBERS)
    assert [argv for _name, argv in world.operations.started] == [["alter", "dc1=0"], ["on", "n 3"]]
    world.operations.ends["replicate"] = 1
    assert world.call().result["error_code"] == "REPLICATION_FAILED" and len(world.operations.started) == 3


@pytest.mark.parametrize(
    ("output", "repaired"),
    [
        ("Starting repair command #1 (0b7e), repairing keyspace dsm\n", False),
        ("Some repair failed\nRepair command #1 finished in 2 seconds\n", False),
        ("Repair completed successfully\nRepair command #1 finished in 2 seconds\n", True),
        ("Replication factor is 1. No repair is needed for keyspace 'system_auth'\n", True),
    ],
)
def test_a_repair_counts_only_if_nodetool_says_that_it_has_ended(world, output, repaired):
    world.operations.outputs["repair"] = output
    result = world.call(repair=True).result
    assert result.get("repaired", False) is repaired
    assert result.get("error_code") == (None if repaired else "REPAIR_FAILED")


def test_a_keyspace_without_tables_is_empty_unless_some_node_has_tables_of_it(world):
    world.answers[in_pod(0, "describecluster")] += "\tscratch -> Replication class: NetworkTopologyStrategy {dc1=3}\n"
    assert world.call().result["copies"]["keyspaces"]["scratch"]["holders"] == list(MEMBERS)
    world.answers[in_pod(1, "tablestats")] += tablestats(1, 1).replace("dsm", "scratch")
    assert world.call().result["copies"]["keyspaces"]["scratch"]["holders"] is None


def test_sizes_of_a_whole_keyspace_are_not_those_of_a_table(world):
    newer = tablestats(0, 0).replace("\t\tTable:", "\tSpace used (live): 9\n\t\tTable:")
    world.answers[in_pod(2, "tablestats")] = newer
    assert world.call().result["copies"]["keyspaces"]["dsm"]["holders"] == ["dc1-n1", "dc2-n1"]


def test_what_is_not_understood_says_why(world):
    world.answers[in_pod(1, "tablestats")] = tablestats(0, 7).replace("Memtable data", "Memory")
    assert "table dsm.one has no 'Memtable data size' line" in world.call().result["problem"]


def test_a_ring_that_is_cut_off_after_a_node_is_not_the_ring(world):
    for pod in range(3):
        whole = commands(world.here, MEMBERS)[in_pod(0, "status")]
        world.answers[in_pod(pod, "status")] = whole[: whole.index("UN  203")]
    assert world.call().result["copies"]["datacenters"] is None
