# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Only data files date a backup. Files that are added to its directory never make it younger."""

from __future__ import annotations

import time
import zlib

import pytest
from delivery_place import DAY, HOUR, Place, archive, noise

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import format_utc_time
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.backup_time import (
    read_record_time,
    read_result_time,
)

ADDED = pytest.mark.parametrize(("name", "size"), [("note.txt", 20), ("restore.log", 200_000), ("dump.out", 200_000)])


def put_snapshot(place: Place, name: str, age: int, number: int = 1, size: int = 70_000) -> None:
    data = noise((name, age), size)
    parts = {"Data.db": data, "Digest.crc32": b"%d" % zlib.crc32(data), "Index.db": b"i", "Statistics.db": b"s"}
    parts["TOC.txt"] = "".join(f"{component}\n" for component in [*parts, "TOC.txt"]).encode()
    for component, content in parts.items():
        place.put(f"{name}/keys/nb-{number}-big-{component}", content, age)


def put_archive(place: Place, name: str, age: int) -> None:
    place.put(f"{name}/dump.gz", archive((name, age)), age)


def list_ages(place: Place) -> list[float]:
    """Return each backup's lowest possible age in order of arrival. The event log must agree with the manifest."""
    entries = place.open_store().entries()
    assert [read_record_time(one.id, one.record).latest for one in entries] == [one.taken.latest for one in entries]
    return [place.now - entry.taken.latest for entry in entries]


@ADDED
@pytest.mark.parametrize("put", [put_snapshot, put_archive])
@pytest.mark.parametrize(("changed", "age"), [("b1", 3 * DAY), ("b2", 2 * DAY)], ids=["pruned", "last"])
def test_an_added_file_leaves_the_date(local: Place, put, changed: str, age: int, name: str, size: int) -> None:
    put(local, "b1", 3 * DAY)
    put(local, "b2", 2 * DAY)
    local.ship()
    assert local.keep_one() == ["b2"]
    for edited in (3 * HOUR, 2 * HOUR):
        local.put(f"{changed}/{name}", noise(edited, size), edited)
        local.ship(accept=["SUSPECT"])
    assert list_ages(local) == [2 * DAY, age, age]
    assert local.run("backup_verify", max_age=DAY)["error_code"] in ("STALE", "VERIFY_FAILED")


@pytest.mark.parametrize(("put", "name"), [(put_snapshot, "note.txt"), (put_archive, "restore.log")])
def test_a_file_that_was_added_before_the_first_shipment(local: Place, put, name: str) -> None:
    put(local, "b1", 3 * DAY)
    put(local, "b2", 2 * DAY)
    local.put(f"b1/{name}", b"checked", 2 * HOUR)
    local.ship()
    assert local.stored() == ["b1", "b2"]
    assert list_ages(local) == [3 * DAY, 2 * DAY]


@pytest.mark.parametrize(("name", "size"), [("README.txt", 2_000), ("old.log", 2_000_000)])
def test_data_that_is_replaced_in_place_is_a_new_backup(local: Place, name: str, size: int) -> None:
    local.put(f"latest/{name}", b"x" * size, 4 * DAY)
    for age in (3 * DAY, 2 * DAY, DAY):
        put_archive(local, "latest", age)
        assert not local.ship().get("failed")
    assert list_ages(local) == [3 * DAY, 2 * DAY, DAY]


def test_one_new_table_makes_a_new_snapshot(local: Place) -> None:
    put_snapshot(local, "latest", 2 * DAY)
    local.ship()
    put_snapshot(local, "latest", DAY, number=2, size=100)
    local.ship()
    assert list_ages(local) == [2 * DAY, DAY]


def test_editing_a_delivered_note_leaves_the_date(local: Place) -> None:
    put_archive(local, "b1", 2 * DAY)
    for age in (2 * DAY, 2 * HOUR):
        local.put("b1/about.txt", b"checked %d" % age, age)
        local.ship()
    assert list_ages(local) == [2 * DAY, 2 * DAY]


def test_a_note_does_not_hide_the_loss_of_a_part(local: Place) -> None:
    for node in (1, 2, 3):
        local.put(f"b1/node{node}.gz", archive(node), 2 * DAY)
    local.ship()
    local.delete("b1/node3.gz")
    local.put("b1/why.txt", b"the disk was full", 2 * HOUR)
    local.ship()
    assert list_ages(local) == [2 * DAY, 2 * DAY]


def test_a_late_part_keeps_the_scheduled_time_and_makes_the_newest_backup(local: Place) -> None:
    age = local.now % DAY + DAY - HOUR
    for node in (1, 2):
        local.put(f"b1/node{node}.gz", archive(node), age - 600 * node)
        local.ship(cron_schedule="0 1 * * *")
    first, whole = local.open_store().entries()
    assert first.taken == whole.taken == (local.now - age, local.now - age + 600)
    info = local.run("backup_info")
    assert info["sites"][0]["newest"] == whole.id and read_result_time(info["backups"][-1]) == whole.taken


def test_an_added_file_does_not_hide_the_newest_delivery(local: Place) -> None:
    put_archive(local, "b1", 3 * DAY)
    local.ship(select="newest")
    put_archive(local, "b2", 2 * DAY)
    local.put("b1/note.txt", b"checked", 2 * HOUR)
    local.ship(select="newest")
    assert local.stored() == ["b1", "b2"]


@pytest.mark.parametrize("put", [put_snapshot, put_archive])
def test_an_added_file_is_not_the_requested_backup(local: Place, put) -> None:
    put(local, "b1", 3 * DAY)
    local.ship()
    before = local.ship(state="listed")["at_sources"]
    local.put("b1/note.txt", b"checked", 0)
    result = local.ship(snapshot_started=format_utc_time(time.time() - 60), there_before=before, patience=0)
    assert result["error_code"] == "NO_NEW_BACKUP"
    assert set(list_ages(local)) == {3 * DAY}
