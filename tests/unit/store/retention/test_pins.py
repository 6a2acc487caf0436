# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notes and pins, freshness, and the verifications in slices that older releases recorded."""

from __future__ import annotations

import dataclasses
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers import cron
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import (
    InvalidDocumentError,
    parse_utc_time,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups import freshness, manifest
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.backup_time import compute_age
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.file_list import FileList
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger import ledger_state
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention import pins
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.pins import Annotation, BackupNotes
from ansible_collections.kmsops.fortanix_dsm.tests.unit.store.helpers import chain, changed

CLUSTER, BACKUP = "aa" * 8, "00000001-20261122T000000Z"
SAID = Annotation("j.doe", "2026-11-22T00:00:00Z", "audit")
LATER = Annotation("a.roe", "2026-11-23T00:00:00Z", "audit")
NOW = parse_utc_time("2026-11-22T12:00:00Z")


# -- notes and pins ----------------------------------------------------------------------------------------------------


def test_nobody_shortens_the_pin_of_somebody_else_without_a_word() -> None:
    def pin(who: str, until: str | None) -> Annotation:
        return Annotation(who, SAID.at, f"asked by {who}", until)

    endless, short, longer = pin("a", None), pin("b", "2026-11-25T00:00:00Z"), pin("c", "2026-11-26T00:00:00Z")
    held = BackupNotes().changed("pinned", endless).changed("pinned", short)
    assert (held.pin, held.notes) == (endless, (short,)) and held.changed("pinned", short) is held
    late = parse_utc_time("2027-11-25T00:00:00Z")
    assert held.list_pin_reasons(late)
    assert BackupNotes().changed("pinned", short).changed("pinned", longer) == BackupNotes(pin=longer, notes=(short,))
    assert BackupNotes().changed("pinned", short).changed("pinned", endless).pin == endless
    assert held.changed("unpinned", short).pin is None
    daily = held
    for day in range(10, 20):
        daily = daily.changed("pinned", Annotation("job", SAID.at, "prolonged", f"2026-12-{day}T00:00:00Z"))
    assert (daily.pin, [note.until for note in daily.notes]) == (endless, [short.until, "2026-12-19T00:00:00Z"])
    mine = held.changed("pinned", pin("a", "2026-11-23T00:00:00Z"))
    assert mine.pin == pin("a", "2026-11-23T00:00:00Z") and not mine.list_pin_reasons(late)


def test_saying_the_same_again_is_no_news() -> None:
    pinned = BackupNotes().changed("pinned", SAID)
    assert pinned.pin == SAID and pinned.changed("pinned", LATER) is pinned
    assert pinned.changed("pinned", Annotation("j.doe", SAID.at, "other")).pin != SAID
    assert pinned.changed("pinned", Annotation("j.doe", SAID.at, "audit", "2027-01-01T00:00:00Z")).pin != SAID
    assert (
        BackupNotes().changed("unpinned", SAID) == BackupNotes()
        and BackupNotes().changed("unpinned", SAID) is not pinned
    )
    quiet = BackupNotes()
    assert quiet.changed("unpinned", SAID) is quiet
    released = pinned.changed("released", SAID)
    assert (released.pin, released.released) == (None, SAID) and released.changed("released", LATER) is released
    both = released.changed("pinned", SAID)
    assert both.released == SAID and both.changed("released", LATER).pin is None
    assert released.changed("unpinned", SAID) == BackupNotes() and pinned.changed("unpinned", SAID) == BackupNotes()
    noted = BackupNotes().changed("noted", SAID)
    assert noted.notes == (SAID,) and noted.changed("noted", Annotation("j.doe", LATER.at, "audit")) is noted
    assert noted.changed("noted", LATER).notes == (SAID, LATER)
    assert noted.changed("noted", Annotation("j.doe", SAID.at, "more")).notes[1].why == "more"


def notes_with(**facts: Any) -> bytes:
    return changed(pins.dump_backup_notes(BackupNotes(pin=SAID), CLUSTER, BACKUP), lambda value: value.update(facts))


@pytest.mark.parametrize(
    ("data", "code"),
    [
        (notes_with().replace(b"j.doe", b"a.roe"), "CHECKSUM"),
        (notes_with(id="other"), "FOREIGN"),
        (notes_with(cluster_id="other"), "FOREIGN"),
        (notes_with(notes=[1]), "WRONG_TYPE"),
        (notes_with(pin={"who": "x"}), "MISSING_KEY"),
        (notes_with(released={"who": "x", "at": "now", "why": "", "until": None}), "WRONG_VALUE"),
        (notes_with(pin={"who": "x", "at": SAID.at, "why": "", "until": "soon"}), "WRONG_VALUE"),
    ],
)
def test_notes_that_are_not_understood_are_an_error(data: bytes, code: str) -> None:
    with pytest.raises(InvalidDocumentError) as caught:
        pins.parse_backup_notes(data, CLUSTER, BACKUP)
    assert code in [problem.code for problem in caught.value.problems]


# -- freshness ---------------------------------------------------------------------------------------------------------


def test_a_clock_that_is_behind_tells_no_age() -> None:
    assert [compute_age(1000, now) for now in (1060, 990, 0)] == [60, 0, None]
    assert freshness.format_age(-10) == "0 s"
    assert freshness.format_age(-86400) == "an unknown time (the clock is at least 1 day behind)"


def published(when: str, size: int = 100, started: str | None = None, mtime: str | None = None) -> manifest.Manifest:
    return manifest.Manifest(
        CLUSTER, "aa" * 32, 1, BACKUP, 1, when, "r", "5.4", (), started, "observed" if started else "unknown", (),
        "by_source", "unknown", {},
        FileList.of([manifest.FileEntry("a", size, int(parse_utc_time(mtime or when)), "0" * 64)]),
    )  # fmt: skip


def codes(*backups: manifest.Manifest, now: float = NOW, **limits: Any) -> list[str]:
    if "schedule" in limits:
        limits["schedule"] = cron.parse_cron_schedule(limits["schedule"])
    return [problem.code for problem in freshness.check_freshness(backups, now=now, **limits)]


@pytest.mark.parametrize(
    ("schedule", "grace", "due"),
    [
        ("0 * * * *", 0, "2026-11-22T12:00:00Z"),
        ("0 * * * *", 1, "2026-11-22T11:00:00Z"),
        ("* * * * *", 30, "2026-11-22T11:59:00Z"),
        ("30 3 * * *", 0, "2026-11-22T03:30:00Z"),
        ("30 13 * * *", 0, "2026-11-21T13:30:00Z"),
        ("0 0 * * 1", 0, "2026-11-16T00:00:00Z"),
        ("0 0 1 * *", 86400 * 22, "2026-10-01T00:00:00Z"),
        ("0 0 29 2 *", 0, "2024-02-29T00:00:00Z"),
        ("@daily", 0, "2026-11-22T00:00:00Z"),
        ("@every 6h", 3600, "2026-11-22T05:00:00Z"),
    ],
)
def test_last_due(schedule: str, grace: float, due: str) -> None:
    assert freshness.find_last_due_time(cron.parse_cron_schedule(schedule), NOW, grace) == parse_utc_time(due)


@pytest.mark.parametrize(
    ("schedule", "written", "started"),
    [
        ("10 0 * * *", "2026-11-22T00:53:00Z", "2026-11-22T00:10:00Z"),
        ("10 0 * * *", "2026-11-22T00:05:00Z", None),
        ("10 0 * * *", "2026-11-22T00:10:04Z", "2026-11-22T00:10:00Z"),
        ("10 0 * * *", "2026-11-22T00:04:59Z", "2026-11-21T00:10:00Z"),
        ("CRON_TZ=Europe/Berlin 10 0 * * *", "2026-11-22T00:04:00Z", "2026-11-21T23:10:00Z"),
        ("*/5 * * * *", "2026-11-22T00:53:00Z", None),
        ("@every 6h", "2026-11-22T00:53:00Z", None),
    ],
)
def test_a_scheduled_snapshot_started_when_it_surely_did(schedule: str, written: str, started: str | None) -> None:
    assert freshness.find_scheduled_start(cron.parse_cron_schedule(schedule), parse_utc_time(written)) == started


def test_late() -> None:
    hourly = {"schedule": "0 * * * *", "grace": 1800.0}  # due at 11:00
    assert codes(published("2026-11-22T11:10:00Z"), **hourly) == []
    assert codes(published("2026-11-22T10:55:00Z"), **hourly) == []
    assert codes(published("2026-11-22T10:54:59Z"), **hourly) == ["LATE"]
    assert codes(published("2026-11-22T11:50:00Z", mtime="2026-11-22T10:10:00Z"), **hourly) == ["LATE"]
    assert codes(published("2026-11-22T11:10:00Z", mtime="2027-01-01T00:00:00Z"), **hourly) == []
    assert codes(published("2026-11-22T11:50:00Z", started="2026-11-22T10:00:00Z"), **hourly) == ["LATE"]
    assert codes(published("2026-11-22T11:50:00Z", started="2026-11-22T11:00:05Z", mtime=SAID.at), **hourly) == []
    text = freshness.check_freshness(
        [published(SAID.at)], now=NOW, schedule=cron.parse_cron_schedule("0 * * * *"), grace=60.0
    )[0].message
    assert "2026-11-22T11:00:00Z" in text and "2026-11-22T00:00:00Z" in text and "within 1 min" in text


def test_stale_skewed_shrunk_and_absent() -> None:
    assert codes() == ["NO_BACKUP"]
    last = published("2026-11-22T11:00:00Z")
    assert codes(last, max_age=3600.0) == [] and codes(last, max_age=3599.0) == ["STALE"]
    old = published("2026-11-22T11:59:00Z", started="2026-11-14T10:00:00Z")
    assert codes(old, max_age=259200.0) == ["STALE"] and codes(old, max_age=9 * 86400.0) == []
    (told,) = freshness.check_freshness([old], now=NOW, max_age=259200.0)
    assert "taken at 2026-11-14T10:00:00Z and stored at 2026-11-22T11:59:00Z" in told.message
    assert "8 days 2 h old; the limit is 3 days" in told.message
    assert codes(last, now=NOW - 3900) == [] and codes(last, now=NOW - 3901) == ["CLOCK_SKEW"]
    assert codes(published(SAID.at, 200), last, min_ratio=0.5) == []
    assert codes(published(SAID.at, 201), last, min_ratio=0.5) == ["SHRUNK"]
    assert codes(published(SAID.at, 900), published(SAID.at, 100), last, min_ratio=0.5) == []
    assert codes(last, min_ratio=5.0) == []
    assert codes(published(SAID.at, 200), published("2026-11-22T11:00:00Z", 1)) == []
    due = published("2026-11-22T11:59:50Z", mtime="2026-11-22T11:55:00Z")
    assert codes(due, schedule="0 * * * *", now=NOW) == [] and codes(due, schedule="0 * * * *", now=NOW + 1) == []


def test_the_age_is_that_of_the_snapshot_by_the_right_time() -> None:
    """The age counts from the snapshot or the newest file (corrected for clock skew), else from the publication."""
    came = published("2026-11-22T11:50:00Z", mtime="2026-11-14T10:00:00Z")
    assert codes(came, max_age=259200.0) == ["STALE"]
    behind = dataclasses.replace(came, source={"clock_skew": -8 * 86400})
    assert codes(behind, max_age=259200.0) == []
    timeless = published("2026-11-22T11:50:00Z", mtime="1970-01-01T00:00:00Z")
    assert codes(timeless, max_age=3600.0) == []


# -- verdicts in the event log -----------------------------------------------------------------------------------------


CORRUPT = {"verdict": "failed", "codes": ["CORRUPT"]}
#: a verification in slices cannot find missing components
BLIND = {"verdict": "failed", "codes": ["COMPONENT_MISSING", "CORRUPT"]}
SLICED = {"verdict": "ok", "partial": True, "digest": "d", "turns": 3, "slices": 2}


@pytest.mark.parametrize(
    ("said", "whole"),
    [
        ([{"slice": 1}, {"slice": 3}], True),
        ([{"slice": 3}, {"slice": 3}, {"slice": 1}], True),
        ([{"slice": 1}, {"slice": 1}], False),
        ([{"slice": 1}, {}], False),
        ([{"slice": 1}, {"slice": 3, "digest": "other"}], False),
        ([{"slice": 1}, {"slice": 3, "turns": 4}], False),
        ([{"slice": 1}, {"slice": 3, "slices": 1}], True),
        ([{"slice": 1}, {"slice": 3, "slices": 3}], False),
        ([{"slice": 1}, {"slice": 3, **CORRUPT}, {"slice": 3}], False),
        ([{"slice": 1}, {"slice": 3, **CORRUPT}, {"slice": 3}, {"slice": 1}], True),
        ([{"partial": False, **BLIND}, {"slice": 3}, {"slice": 1}], False),
        ([{"partial": False, **BLIND}, {"slice": 3, **CORRUPT}, {"slice": 3}, {"slice": 1}], False),
        ([{"verdict": "failed"}, {"slice": 3}, {"slice": 1}], False),
        ([{"partial": False, **BLIND}, {"partial": False}], True),
        ([{}, {}], False),
    ],
)
def test_slices_add_up_to_a_whole(said: list[dict[str, Any]], whole: bool) -> None:
    told = chain(("shipped", "a", {}), *(("verified", "a", {**SLICED, **one}) for one in said))
    before = "failed" if any("verdict" in one for one in said) else "unverified"
    assert ledger_state.replay_events(told).backups["a"]["verdict"] == ("ok" if whole else before)


def test_slices_of_what_was_there_before_do_not_count_for_what_was_brought_again() -> None:
    first, second = ("verified", "a", {**SLICED, "slice": 1}), ("verified", "a", {**SLICED, "slice": 3})
    told = chain(("shipped", "a", {}), first, ("shipped", "a", {}), second)
    assert ledger_state.replay_events(told).backups["a"]["verdict"] == "unverified"
    other = chain(("shipped", "a", {}), first, ("verified", "b", {**SLICED, "slice": 3}))
    assert ledger_state.replay_events(other).backups["a"]["verdict"] == "unverified"
