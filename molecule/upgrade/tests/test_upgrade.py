# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""No advice touches the first DR node, and the rollback restores its backup from before the upgrade."""

from __future__ import annotations

import json

OLD, NEW = "5.4.2031-standin", "5.5.2207-standin"


def read_report(host, name):
    with host.sudo():
        return json.loads(host.file(f"/root/{name}.json").content_string)


def list_prepared_hosts(report):
    commands = [step["command"] for step in report["steps"] if "command" in step]
    return [command["variables"]["dsm_confirm"] for command in commands if command["playbook"] == "prepare_dr_node"]


def test_the_advice_prepares_the_node_that_has_the_new_version(host, of):
    of("store")
    report = read_report(host, "upgraded")
    assert (report["recovery"]["node"], list_prepared_hosts(report)) == ("dr1", ["spare1"])


def test_the_first_dr_node_is_then_a_rollback_node(host, of):
    of("store")
    report = read_report(host, "prepared")
    assert (report["recovery"]["node"], list_prepared_hosts(report)) == ("spare1", [])
    assert [(fact["code"], fact["state"]) for fact in report["facts"] if fact["subject"] == "dr1"] == [
        ("ROLLBACK_NODE", "good")
    ]


def test_the_old_version_is_that_of_production_again(events):
    shipped = [event for event in events if event["kind"] == "shipped"]
    assert [event["data"]["version"] for event in shipped] == [OLD, NEW, OLD]
    assert [event["data"]["backup"] for event in events if event["kind"] == "restored"] == [shipped[0]["subject"]]
    assert [event for event in events if event["kind"] == "observed_members"][-1]["data"]["version"] == OLD


def test_the_first_dr_node_never_joined_the_upgraded_cluster(commands):
    assert commands("dr1") == ["join", "reset", "create", "restore-all", "apply-config", "backup-now"]
