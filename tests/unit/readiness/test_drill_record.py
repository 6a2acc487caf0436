# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of the records of drills, also of aborted ones, and of the estimates that are based on them."""

from __future__ import annotations

import html
import json
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.formatting import format_duration_range
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import parse_utc_time
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._drills import drill_record
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment import metrics, recovery_time
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._report import page
from ansible_collections.kmsops.fortanix_dsm.tests.unit.readiness.test_readiness_verdict import READY, SCHEDULED

BEGAN = parse_utc_time("2026-12-15T10:00:00Z")
NODES = [{"name": "dc1-n1", "datacenter": "dc1", "version": "5.4", "config": "aa"}]
BACKUP = {"id": "b1", "taken_at": "2026-12-15T09:00:00Z", "bytes": 1000}
FACTS: dict[str, Any] = {
    "cluster": {"id": "c1", "name": ""},
    "node": "dr1",
    "operator": "ada",
    "job": "7",
    "versions": {"production": "5.4", "node": ""},
    "nodes": NODES,
    "objects": 12,
    "targets": (7200, 600),
}
STEPS = (("copy", 60), ("create", 100), ("restore", 200), ("start", 30), ("prove", 10), ("clean up", 300))


def estimate(drills: list[Any], size: int) -> tuple[int | None, int | None]:
    known = replace(READY, drills=drills, backups=[{**SCHEDULED, "bytes": size}])
    found = recovery_time.estimate_recovery_time(known)
    return found["low"], found["high"]


def begun() -> dict[str, Any]:
    return drill_record.begin_record("d1", "rehearsal", BEGAN, None, **FACTS)


def played(until: str = "") -> tuple[dict[str, Any], float]:
    """A drill up to this step, and the time at which the step would end."""
    found, now = begun(), BEGAN
    for name, seconds in STEPS:
        found = drill_record.begin_step(found, name, now, BACKUP)
        now += seconds
        if name == until:
            break
    return found, now


def test_one_that_passes() -> None:
    found, now = played()
    found = drill_record.end_record(found, now, proved=["canary"], nodes=NODES, objects=11)
    assert found["proved"][1] == "the canary app sees 11 security objects; production had 12"
    assert (found["result"], found["ended"]) == ("passed", "2026-12-15T10:11:40Z")
    assert found["spent"] == {"vendor": 600.0, "waiting": 30.0, "people": 0.0, "own": 70.0}
    assert found["recovery_time"] == {"seconds": 400, "target": 600, "met": True}
    assert found["data_loss"] == {"seconds": 3600, "target": 7200, "met": True}
    assert found["sentence"].endswith(" UTC was restored in 6 min 40 s, and its canary keys work.")


def test_a_clock_that_is_behind_the_backup_measures_no_data_loss() -> None:
    found = drill_record.begin_step(begun(), "prove", BEGAN, {**BACKUP, "taken_at": "2026-12-16T09:00:00Z"})
    found = drill_record.end_record(found, BEGAN + 10, proved=["canary"], nodes=NODES)
    assert found["data_loss"] == {"seconds": None, "target": 7200, "met": None}
    assert found["not_proved"] == ["the data loss: the store's clock is earlier than the backup's timestamp"]


def test_a_clock_that_goes_back_measures_no_recovery_time() -> None:
    found, now = played("restore")
    found = drill_record.end_record(
        drill_record.begin_step(found, "prove", now - 86400), now - 86390, proved=["canary"], nodes=NODES
    )
    assert found["result"] == "passed" and "in an unknown time" in found["sentence"]
    assert found["not_proved"] == ["the recovery time: the clock of the store went back"]
    assert estimate([found], 1000) == (None, None)


@pytest.mark.parametrize("step", ["", *(name for name, _seconds in STEPS)])
def test_a_run_that_dies_says_where(step: str) -> None:
    found = played(step)[0] if step else begun()
    assert (found["result"], found["ended"]) == ("aborted", None)
    assert found["sentence"] == (f"Aborted on dr1 at '{step}'." if step else "Aborted on dr1 before its first step.")


def test_a_step_that_failed_is_the_reason_whatever_follows() -> None:
    found, now = played("restore")
    found = drill_record.fail_step(found, now, "KEY_DID_NOT_OPEN: no.")
    found = drill_record.end_record(drill_record.begin_step(found, "clean up", now), now + 5, nodes=NODES)
    assert found["result"] == "failed" and found["recovery_time"]["seconds"] is None
    assert found["sentence"] == "Failed on dr1: the restore failed, or could not be checked."
    assert found["not_proved"] == ["nothing was proved: no canary keys were checked"]


def test_an_older_backup_that_opens_makes_up_for_a_newer_one() -> None:
    found, now = played("restore")
    for name, refused in (("create", "b1 did not open"), ("restore", ""), ("prove", "")):
        found = drill_record.begin_step(found, name, now, message=refused)
        now += 10
    found = drill_record.end_record(found, now, proved=["canary"], nodes=NODES)
    assert found["result"] == "passed" and found["steps"][2]["result"] == "failed"


def test_time_between_two_runs_of_a_recovery_is_that_of_people() -> None:
    found, now = played("restore")
    found = drill_record.end_record(found, now, problem="the store was full")
    again = drill_record.begin_record("d1", "failover", now + 900, found, **FACTS)
    assert again["result"] == "aborted" and again["spent"]["people"] == 900.0 and again["began"] == found["began"]


@pytest.mark.parametrize(
    ("after", "told"),
    [
        ([], ["dc1-n1 is no longer a member"]),
        ([*NODES, {**NODES[0], "name": "dr1"}], ["dr1 is a new member"]),
        ([{**NODES[0], "version": "5.6"}], ["dc1-n1: its release changed from 5.4 to 5.6"]),
        ([{**NODES[0], "config": "bb"}], ["config.yaml changed"]),
    ],
)
def test_production_that_changed_is_no_drill_that_passed(after: list[dict[str, str]], told: list[str]) -> None:
    assert drill_record.list_production_changes(NODES, after) == told
    found, now = played()
    if after:
        found = drill_record.end_record(found, now, proved=["canary"], nodes=after)
        assert found["result"] == "failed" and told[0] in found["sentence"]


@pytest.mark.parametrize("step", ["", "restore", "clean up"])
def test_a_page_can_be_made_of_every_record(step: str) -> None:
    found, now = played(step) if step else (begun(), BEGAN)
    for one in (
        found,
        drill_record.end_record(found, now, proved=["canary"], nodes=NODES),
        drill_record.end_record(found, now, problem="x"),
    ):
        assert one["sentence"].partition(" ")[2] in html.unescape(page.render_report_page(one))


def test_the_example_has_the_shape_of_a_real_drill() -> None:
    example = json.loads((Path(__file__).parents[1] / "report" / "drill.json").read_text())
    found, now = played()
    found = drill_record.end_record(found, now, proved=["canary"], nodes=NODES)
    assert set(example) == set(found)
    assert {frozenset(one) for one in example["steps"]} == {frozenset(one) for one in found["steps"]}


def test_a_larger_backup_takes_longer_and_drills_that_failed_tell_nothing() -> None:
    found, now = played()
    passed = drill_record.end_record(found, now, proved=["canary"], nodes=NODES)
    failed = {**passed, "result": "failed", "recovery_time": {"seconds": 1}}
    assert estimate([failed], 1000) == (None, None)
    assert estimate([passed, failed], 1000) == (400, 500)
    assert estimate([passed], 2000) == (660, 825)


@pytest.mark.parametrize(
    ("low", "high", "told"),
    [(1140, 1620, "19 min to 27 min"), (1140, 1145, "19 min"), (30, 90, "30 s to 1 min 30 s")],
)
def test_a_range_in_words(low: float, high: float, told: str) -> None:
    assert format_duration_range(low, high) == told


def test_metrics_leave_out_what_is_not_known() -> None:
    example = json.loads((Path(__file__).parents[1] / "report" / "readiness.json").read_text())
    text = metrics.format_readiness_metrics(
        [example, {**example, "cluster": {"id": "other"}, "drills": [], "next": []}]
    )
    assert text.endswith("# EOF\n") and text.count("# TYPE kmsops_dsm_readiness_level gauge") == 1
    assert 'kmsops_dsm_readiness_level{cluster="other"} 1' in text
    assert text.count("\nkmsops_dsm_readiness_last_passed_drill_timestamp_seconds{") == 1


@pytest.mark.parametrize(
    ("has_run", "accepted", "is_proved"),
    [(True, "VERSION", True), (True, "ISOLATION_UNPROVED", False), (False, "VERSION", False)],
)
def test_the_page_says_isolated_only_if_that_check_has_passed(has_run: bool, accepted: str, is_proved: bool) -> None:
    check = {"way": "firewall", "has_run": has_run, "accepted": [{"code": accepted, "message": "it was rejected."}]}
    record = drill_record.add_isolation(drill_record.end_record(*played(), proved=["canary"], nodes=NODES), check)
    proved, _heading, not_proved = page.render_report_page(record).partition("What was not proved")
    assert ("dr1 was isolated by its own firewall" in proved) is is_proved
    assert ("DR node, isolated" in proved) is is_proved
    assert ("The isolation of dr1 was not confirmed" in not_proved) is not is_proved
    assert ("it was rejected" in not_proved) is (accepted == "ISOLATION_UNPROVED")


@pytest.mark.parametrize(
    ("wipe", "claim"),
    [
        ({"has_run": True, "is_empty": True, "kept": ""}, "The wipe kept no copy"),
        ({"has_run": True, "is_empty": True, "kept": "/kept/1"}, "was kept on the node in /kept/1"),
        # Only the remains of an earlier rehearsal were wiped.
        ({"has_run": True, "is_empty": False}, ""),
        ({"has_run": False, "is_empty": True}, ""),
        ({}, ""),
    ],
)
def test_the_page_says_wiped_only_if_the_node_was_empty_after_a_reset(wipe: dict[str, Any], claim: str) -> None:
    record = drill_record.add_wipe(drill_record.end_record(*played(), proved=["canary"], nodes=NODES), wipe)
    proved, _heading, not_proved = page.render_report_page(record).partition("What was not proved")
    assert claim in proved and ("dr1 was wiped" in proved) is bool(claim)
    assert ("The wipe of dr1 was not confirmed" in not_proved) is not bool(claim)


def test_the_page_names_the_checksum_the_release_that_recorded_it_and_the_operator() -> None:
    record = {**begun(), "backup": {**BACKUP, "sha256": "ab" * 32}, "collection_version": "0.0.7"}
    evidence = page.render_report_page(record).partition("<footer")[2]
    assert "ab" * 32 in evidence and "kmsops.fortanix_dsm 0.0.7" in evidence and "ada, " in evidence
    assert "an unknown user" in page.render_report_page({**record, "operator": ""})
