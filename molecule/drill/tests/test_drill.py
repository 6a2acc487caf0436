# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""After the drill only its entries in the event log are left."""

from __future__ import annotations

import json


def test_the_dr_node_holds_nothing_of_a_cluster(host, of):
    of("dr1")
    with host.sudo():
        for path in ("/etc/kubernetes/admin.conf", "/var/lib/etcd/member", "/var/lib/cassandra/data"):
            assert not host.file(path).exists, path
    assert not host.process.filter(comm="java")


def test_the_drill_was_recorded_to_its_end(events):
    """The first event is the cleanup of the drill that lost its controller."""
    wiped, *drill = [one for one in events if one["kind"] in ("trial_created", "restored", "proved", "trial_reset")]
    assert wiped["kind"] == "trial_reset"
    assert [event["kind"] for event in drill] == ["trial_created", "restored", "proved", "trial_reset"]
    assert {event["subject"] for event in drill} == {"dr1"}
    assert drill[1]["data"]["drill"] is True
    assert drill[0]["data"]["fingerprint"] == drill[3]["data"]["fingerprint"]


def test_each_drill_left_a_record(host, of):
    of("store")
    with host.sudo():
        paths = host.run("ls /srv/dsm-store/*/drills/*.json").stdout.split()
        died, passed = (json.loads(host.file(path).content_string) for path in paths)
    assert (died["result"], died["ended"], died["steps"][-1]["name"]) == ("aborted", None, "create")
    assert passed["result"] == "passed" and passed["objects"] and passed["differences"] == []


def test_production_can_be_recovered(host, of):
    of("store")
    with host.sudo():
        report = json.loads(host.file("/root/rehearsed.json").content_string)
    assert (report["verdict"], report["recovery"]["node"]) == ("ready", "dr1"), report["facts"]
    assert report["recovery_time"]["low"] > 0 and len(report["drills"]) == 2


def test_every_command_ran_as_often_as_it_had_to_and_no_more(commands):
    """The first drill lost its controller and was wiped, the second one was complete."""
    prepared, cut_off, repeated = ["join", "reset"], ["create", "reset"], ["create", "restore-all", "reset"]
    assert commands("dr1") == prepared + cut_off + repeated


def test_the_isolation_of_the_drill_is_lifted(host, of):
    of("dr1")
    assert host.addr("10.66.1.11").port(22).is_reachable


def test_no_backup_of_the_trial_was_even_tried(host, of):
    """The node's config.yaml schedules a backup every minute into production's own directory."""
    of("dr1")
    with host.sudo():
        assert "* * * * *" in host.file("/etc/dsm/config.yaml").content_string
        assert not host.file("/var/log/standin-backup.log").exists
