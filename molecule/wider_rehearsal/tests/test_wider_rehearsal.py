# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The spare nodes have joined a rehearsal, and nothing of it is left on them."""

from __future__ import annotations

import json

import pytest

SPARES = ["spare1", "spare2"]


def read_json(host, pattern):
    with host.sudo():
        (path,) = host.check_output(f"ls {pattern}").split()
        return json.loads(host.file(path).content_string)


def test_the_record_has_both_results(host, of):
    of("store")
    record = read_json(host, "/srv/dsm-store/*/drills/*.json")
    assert (record["result"], record["differences"]) == ("passed", [])
    assert record["checks"] == {
        "names": ["known ciphertexts", "address of the command", "API port"],
        "result": "passed",
    }
    assert record["expansion"] == {"nodes": SPARES, "result": "passed"}
    assert not [claim for claim in record["not_proved"] if "three nodes" in claim or "your applications" in claim]


def test_the_joins_are_not_part_of_the_recovery_time(host, of):
    of("store")
    record = read_json(host, "/srv/dsm-store/*/drills/*.json")
    names = [step["name"] for step in record["steps"]]
    until_the_key_check = record["steps"][: names.index("check")]
    assert record["recovery_time"]["seconds"] == round(sum(step["seconds"] for step in until_the_key_check))
    assert record["steps"][names.index("expand")]["seconds"] > 0


@pytest.mark.parametrize("spare", SPARES)
def test_each_spare_has_joined_and_was_wiped_once(commands, spare):
    assert commands(spare) == ["join", "reset"]


def test_no_node_holds_anything_of_the_cluster(host, of):
    of("dr1", *SPARES)
    with host.sudo():
        for path in ("/etc/kubernetes/admin.conf", "/var/lib/etcd/member", "/var/lib/cassandra/data"):
            assert not host.file(path).exists, path
        assert not host.file("/var/lib/kmsops/trial.json").exists
        assert host.run("find /var/lib/kmsops-kept -mindepth 2").stdout == "", "a copy of the database was kept"
    assert not host.process.filter(comm="java")


def test_the_isolation_is_lifted(host, of):
    of("dr1", *SPARES)
    with host.sudo():
        assert not host.file("/var/lib/kmsops/isolated").exists
    assert host.addr("10.66.1.11").port(22).is_reachable


def test_the_event_log_does_not_count_the_spares_as_members(events):
    assert [event["kind"] for event in events if event["subject"] in SPARES] == ["trial_reset", "trial_reset"]


def test_production_can_still_be_recovered(host, of):
    of("store")
    report = read_json(host, "/root/rehearsed.json")
    assert (report["verdict"], report["recovery"]["node"]) == ("ready", "dr1"), report["facts"]
