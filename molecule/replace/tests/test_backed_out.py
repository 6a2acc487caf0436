# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The DR node whose join failed is empty, and the event log says who removed it."""

from __future__ import annotations


def test_the_dr_node_holds_nothing_of_production(host, of):
    of("dr1")
    with host.sudo():
        for path in ("/etc/kubernetes/admin.conf", "/var/lib/etcd/member", "/var/lib/cassandra/data"):
            assert not host.file(path).exists, path


def test_the_dr_node_was_joined_and_wiped_once(commands):
    assert commands("dr1") == ["join", "reset"]


def test_the_events_name_the_change_and_the_login(events):
    of_dr1 = [event for event in events if event["subject"] == "dr1"]
    assert [event["kind"] for event in of_dr1] == ["set_aside", "removed", "set_aside"]
    assert [event["run_id"] for event in of_dr1] == ["CHG-7"] * 3
    assert all(event["data"]["login"] for event in of_dr1)


def test_no_backup_was_taken_for_the_dr_node(events):
    assert "backup_started" not in [event["kind"] for event in events]
