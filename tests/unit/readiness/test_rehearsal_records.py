# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Readiness names and ignores damaged records, and passed rehearsals that the event log does not confirm."""

from __future__ import annotations

import json
import re
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from module_run import run
from tarballs import unpack_tarball

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.event_log import EventLog
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._drills import drill_files, redirection_try
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.events import Event, link_event
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.ledger_state import replay_events
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.replica_rules import select_events_to_replicate
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment import wording
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.confirmed_rehearsals import (
    list_unconfirmed_rehearsals,
)
from ansible_collections.kmsops.fortanix_dsm.tests.unit.readiness.test_readiness_verdict import (
    DRILL,
    READY,
    judge_readiness,
)

RELEASED = Path(__file__).parents[2] / "released"
IGNORED = {"UNREADABLE", "NOT_RECORDED"}


@pytest.fixture
def record(tmp_path: Path) -> Path:
    """The record of a passed rehearsal, in a store that release 0.8.0 wrote."""
    unpack_tarball(RELEASED / "stores" / "0.8.0.tar.gz", tmp_path)
    return next(tmp_path.rglob("drill-*.json"))


def read_report(store: Path) -> dict[str, Any]:
    return dict(run("report_readiness", {"store": str(store)}).result["report"])


@pytest.mark.parametrize("packed", sorted(RELEASED.rglob("*.tar.gz")), ids=lambda path: path.name)
def test_all_records_of_earlier_releases_count(packed: Path, tmp_path: Path) -> None:
    unpack_tarball(packed, tmp_path)
    (identity,) = tmp_path.rglob("store.json")
    report = read_report(identity.parents[1])
    assert {drill["id"] for drill in report["drills"]} == {path.stem for path in tmp_path.rglob("drills/*.json")}
    assert IGNORED.isdisjoint(fact["code"] for fact in report["facts"])


@pytest.mark.parametrize(("result", "counts"), [("passed", False), ("failed", True), ("aborted", True)])
def test_a_backdated_copy_counts_only_as_bad_news(record: Path, result: str, counts: bool) -> None:
    copy = {**json.loads(re.sub(r"2027(?=-?01-?09T)", "2026", record.read_text())), "result": result}
    record.with_name(f"{copy['id']}.json").write_text(json.dumps(copy))
    report = read_report(record.parents[2])
    listed = [drill["id"] for drill in report["drills"]]
    assert record.stem in listed and (copy["id"] in listed) == counts
    assert any(copy["id"] in line for line in wording.format_ignored_records(report)) != counts


DURING, LATER = "2026-11-24T10:30:00Z", "2026-11-24T11:30:00Z"


@pytest.mark.parametrize(
    ("proof", "step_began", "is_confirmed"),
    [
        ({"recorded_at": DURING}, DURING, True),
        ({"recorded_at": DURING, "node": "dr2"}, DURING, False),
        ({"recorded_at": LATER}, DURING, False),
        # The event was replicated to the second store an hour later.
        ({"recorded_at": LATER, "replicated_from": {"time": DURING}}, DURING, True),
        # The clock was set back by an hour after the key check.
        ({"recorded_at": LATER}, LATER, True),
    ],
)
def test_the_event_must_be_of_that_node_and_time(proof: dict[str, Any], step_began: str, is_confirmed: bool) -> None:
    drill = {**DRILL, "ended": "2026-11-24T10:35:00Z", "steps": [{"began": step_began}]}
    folded: Any = {"proved": [{"node": "dr1", **proof}]}
    assert list_unconfirmed_rehearsals([drill], EventLog(folded)) == ([] if is_confirmed else [DRILL["id"]])


def test_a_rehearsal_counts_in_a_second_store_that_received_its_event_later(record: Path) -> None:
    events = ClusterStore.require(str(record.parents[2])).ledger.require_intact().events
    copies: list[Event] = []
    for kind, subject, data in select_events_to_replicate([], events):
        head = copies[-1] if copies else None
        copies.append(link_event(head, time="2027-02-01T00:00:00Z", run_id="", kind=kind, subject=subject, data=data))
    log = EventLog(replay_events(copies).as_dict())
    assert list_unconfirmed_rehearsals([json.loads(record.read_text())], log) == []


def test_a_real_recovery_needs_no_event_because_it_continues_without_the_event_log() -> None:
    assert list_unconfirmed_rehearsals([{**DRILL, "id": "recovery-1"}], EventLog(None)) == []


@pytest.mark.parametrize(("old", "new"), [('"began"', '"bdgan"'), ('"passed"', '"pasced"'), ("}", "")])
def test_a_damaged_record_is_named_and_skipped(record: Path, old: str, new: str) -> None:
    record.write_text(record.read_text().replace(old, new, 1))
    report = read_report(record.parents[2])
    assert record.stem not in [drill["id"] for drill in report["drills"]]
    assert str(record) in "\n".join(wording.format_readiness_report([report]))


def test_no_flipped_bit_breaks_the_assessment(record: Path) -> None:
    whole = redirection_try.record_redirection_try(json.loads(record.read_text()), READY.now, "", {"ttl": 60})
    data = json.dumps(whole, separators=(",", ":")).encode()
    for position in range(0, len(data), 5):
        flipped = bytearray(data)
        flipped[position] ^= 1 << position % 7
        if drill := drill_files.parse_drill(bytes(flipped), record.stem):
            list_unconfirmed_rehearsals([drill], READY.event_log)
            judge_readiness(replace(READY, drills=[drill]))


@pytest.mark.parametrize(
    ("name", "verdict"),
    [("drill-20261215T100000Z.json", "at_risk"), ("drill-20261101T100000Z.json", "ready"), ("notes.json", "ready")],
)
def test_a_damaged_record_is_a_risk_until_a_later_rehearsal_has_passed(name: str, verdict: str) -> None:
    report = judge_readiness(replace(READY, damaged_drills=[f"/store/drills/{name}"]))
    assert report["verdict"] == verdict and name in "\n".join(wording.format_readiness_report([report]))


def rehearsed(began: str, digest: str) -> dict[str, Any]:
    return {**DRILL, "began": began, "settings": {"host": "dr1", "digests": {"dsm_restore_steps": digest}}}


@pytest.mark.parametrize(
    ("drills", "is_risk"),
    [
        ([rehearsed(DRILL["began"], "old")], True),
        ([rehearsed(DRILL["began"], "new")], False),
        ([rehearsed("2026-11-23T10:00:00Z", "old"), rehearsed(DRILL["began"], "new")], False),
        ([DRILL], False),
    ],
    ids=["changed", "unchanged", "rehearsed again", "a record without digests"],
)
def test_a_changed_setting_is_a_risk_until_the_next_rehearsal(drills: list[dict[str, Any]], is_risk: bool) -> None:
    inventory = READY.inventory._replace(rehearsed={"dr1": {"dsm_restore_steps": "new", "dsm_isolation": "any"}})
    report = judge_readiness(replace(READY, drills=tuple(drills), inventory=inventory))
    assert report["verdict"] == ("at_risk" if is_risk else "ready")
