# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup is suspect if it has fewer files than five predecessors that all had the same number."""

from __future__ import annotations

import itertools
from typing import Any

import pytest
from delivery_place import HOUR, Place, archive

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.file_list import count_parts
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.suspects import check_part_count


class Series:
    """Hourly deliveries of equal size."""

    def __init__(self, place: Place) -> None:
        self.place = place
        self._numbers = itertools.count(1)

    def deliver(self, *counts: int) -> None:
        for count, number in zip(counts, self._numbers, strict=False):
            for part in range(count):
                self.put(number, f"part-{part}.gz", archive((number, part), 60_000 // count))

    def put(self, number: int, name: str, data: bytes) -> None:
        self.place.put(f"b{number}/{name}", data, (30 - number) * HOUR)

    def list_suspects(self) -> list[int]:
        return [int(entry.id[:8]) for entry in self.place.open_store().entries() if entry.suspect]

    def ship(self, *counts: int) -> Any:
        self.deliver(*counts)
        return self.place.ship()


@pytest.fixture
def series(local: Place) -> Series:
    """Five stored backups with three files each."""
    series = Series(local)
    assert not series.ship(3, 3, 3, 3, 3).get("failed")
    return series


@pytest.mark.parametrize(
    ("parts", "before", "is_suspect"),
    [
        (2, [3] * 5, True),
        (3, [3] * 5, False),
        (4, [3] * 5, False),
        (2, [3] * 4, False),
        (2, [3, 3, 4, 3, 3], False),
        (count_parts(["nb-1-big-Data.db", "nb-1-big-TOC.txt"]), [4] * 5, False),
    ],
    ids=["fewer", "as many", "more", "too few predecessors", "no fixed number", "a snapshot"],
)
def test_the_rule(parts: int, before: list[int], is_suspect: bool) -> None:
    assert bool(check_part_count(parts, before)) is is_suspect


def test_nothing_relies_on_it_and_the_fix_is_a_rehearsal_with_its_id(series: Series, local: Place) -> None:
    (reason,) = series.ship(2)["reasons"]
    assert reason["code"] == "SUSPECT" and "dsm_backup_id=00000006-" in reason["remedy"]
    assert local.run("backup_info")["sites"][0]["newest"].startswith("00000005-")
    assert local.run("backup_verify")["error_code"] == "SUSPECT"
    assert not series.ship(3).get("failed") and not local.run("backup_verify").get("failed")


def test_predecessors_of_the_same_shipment_count(local: Place) -> None:
    series = Series(local)
    series.ship(3, 3, 3, 3, 3, 2, 3)
    assert series.list_suspects() == [6]


def test_one_rehearsal_accepts_a_new_layout_but_not_a_backup_with_even_fewer_files(
    series: Series, local: Place
) -> None:
    series.ship(2, 2, 1)
    assert series.list_suspects() == [6, 7, 8]
    proved = {"backup": local.open_store().backup_names()[5]}
    assert not local.run("ledger", state="appended", kind="proved", subject="dr1", data=proved).get("failed")
    assert not series.ship(2).get("failed")
    assert series.list_suspects() == [8]


def test_a_late_part_completes_the_backup(series: Series, local: Place) -> None:
    series.ship(2)
    local.put("b6/part-2.gz", archive("late", 30_000), 24 * HOUR - 60)
    assert not local.ship().get("failed") and not local.run("backup_verify").get("failed")
    assert local.run("backup_info")["sites"][0]["newest"].startswith("00000007-")


def test_logs_checksums_and_added_notes_are_no_parts(series: Series, local: Place) -> None:
    local.put("b5/note.txt", b"checked", 2 * HOUR)
    series.put(6, "job.log", b"interrupted")
    series.put(6, "_SUCCESS", b"")
    series.ship(2)
    assert series.list_suspects() == [7]


def test_an_older_delivery_is_compared_with_its_own_predecessors(series: Series, local: Place) -> None:
    for part in (0, 1):
        series.put(0, f"part-{part}.gz", archive(part, 30_000))
    assert not local.ship().get("failed")
