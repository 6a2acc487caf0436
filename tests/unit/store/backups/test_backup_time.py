# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup is as old as its data, whenever it arrives and whichever clock is wrong."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import format_utc_time
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.backup_time import (
    BackupArrival,
    BackupTime,
    compute_backup_positions,
    read_record_time,
    read_result_time,
)

HOUR = 3600
NOON = 1798545600


def at(hours: float) -> int:
    return int(NOON + hours * HOUR)


def described(*written: float, skew: float | None = None, started: float | None = None, **more: Any) -> dict[str, Any]:
    """A backup that was published ten hours after noon. All times are hours after noon."""
    return {
        "files": [{"path": f"part{number}", "mtime": at(hours)} for number, hours in enumerate(written)],
        "source": {"clock_skew": None if skew is None else int(skew * HOUR)},
        "snapshot_started": None if started is None else format_utc_time(at(started)),
        "published_at": format_utc_time(at(10)),
        **more,
    }


TABLES = [{"path": "keys/nb-1-big-Data.db", "mtime": at(-900)}, {"path": "keys/nb-2-big-TOC.txt", "mtime": at(1)}]
LATE = [{"path": path, "size": 70_000, "mtime": at(5)} for path in ("restore.LOG", "SHA256SUMS")]
NOTES = [{"path": path, "mtime": at(5)} for path in ("notes.txt", "keys/nb-2-big-Data.db.bak", "my-own.db")]
TIMES = {
    "logs and checksums are not data": (described(files=[{"path": "dump", "mtime": at(1)}, *LATE]), 1, 1),
    "a backup that is named like a log": (described(files=LATE[:1]), 5, 5),
    "only tables date a snapshot": (described(files=[*TABLES, *LATE, *NOTES]), 1, 1),
    "a clock that was not measured is right": (described(1), 1, 1),
    "a clock that is ahead": (described(4, skew=3), 1, 1),
    "a clock that is behind": (described(-2, skew=-3), 1, 1),
    "parts that were written in turn": (described(1, 2), 1, 2),
    "tables that are older than their snapshot": (described(files=TABLES), 1, 1),
    "an observed snapshot": (described(3, started=1, snapshot_source="observed"), 1, 1),
    "a scheduled time is only the earliest": (described(3, started=1, snapshot_source="attested"), 1, 3),
    "no backup is taken after its arrival": (described(500), 10, 10),
    "nor is one of a node whose clock is ahead": (described(3, started=500, snapshot_source="observed"), 10, 10),
    "a server that reports no times": (described(files=[{"path": "backup", "mtime": 0}]), 10, 10),
    "a delivery that is not published yet": (described(1, published_at=None), 1, 1),
}


@pytest.mark.parametrize("case", TIMES)
def test_when_a_backup_was_taken(case: str) -> None:
    backup, earliest, latest = TIMES[case]
    assert read_result_time(backup) == (at(earliest), at(latest))


def test_a_backup_without_any_time_has_none() -> None:
    assert read_result_time({"id": "00000001-20261229T130000Z"}) is None


def test_the_event_log_tells_the_time_of_a_backup_without_a_manifest() -> None:
    assert read_record_time("00000001-20261229T160000Z", {"clock_skew": 3 * HOUR}) == BackupTime.at(at(1))


def test_only_the_latest_time_shows_that_a_backup_is_from_before_a_moment() -> None:
    taken = BackupTime(at(1), at(3))
    assert [taken.may_be_before(at(hours)) for hours in (1, 2, 3, 4)] == [False, True, True, True]
    assert [taken.is_before(at(hours)) for hours in (1, 2, 3, 4)] == [False, False, False, True]
    assert taken.age(at(5)) == 4 * HOUR
    assert taken.text == "2026-12-29T13:00:00Z"


def arrival(number: int, taken: float, published: float, events: int = 0, was_requested: bool = False) -> BackupArrival:
    return BackupArrival(
        number, BackupTime.at(at(taken)), was_requested, format_utc_time(at(published)), events or number
    )


ORDERS = {
    "an old one returns": ([arrival(1, 1, 2), arrival(2, 3, 4), arrival(3, -900, 5)], [3, 1, 2]),
    "arrival breaks a tie": ([arrival(2, 1, 3), arrival(1, 1, 2)], [1, 2]),
    "a requested one of a node whose clock is behind": (
        [arrival(1, 1, 2), arrival(2, -50, 3, was_requested=True), arrival(3, -9, 4), arrival(4, 4, 5)],
        [3, 1, 2, 4],
    ),
    "the clock of the store goes back": (
        [arrival(1, 1, 2), arrival(2, -50, -49), arrival(3, -48, -47), arrival(4, -49, -46)],
        [1, 2, 4, 3],
    ),
    "an interrupted transfer is finished last": ([arrival(1, 1, 9, events=7), arrival(2, -900, 8)], [2, 1]),
}


@pytest.mark.parametrize("case", ORDERS)
def test_which_backup_is_newer(case: str) -> None:
    arrivals, oldest_first = ORDERS[case]
    found = compute_backup_positions(arrivals)
    assert sorted(found, key=found.__getitem__) == oldest_first
