# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remains, parts and copies of backups, in a directory and in a bucket, displace no backup."""

from __future__ import annotations

import syslog
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from bucket_mock import Bucket
from delivery_place import DAY, HOUR, Place, archive, noise

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship import delivery_history
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship.screening import copied_deliveries


@pytest.fixture(params=["directory", "bucket"])
def place(request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Place]:
    monkeypatch.setattr(syslog, "syslog", lambda _level, _line: None)
    with Bucket("s3").running() as bucket:
        yield Place(tmp_path, bucket if request.param == "bucket" else None)


# -- remains --


@pytest.fixture
def shipped(place: Place) -> Place:
    """With two backups of three files each."""
    for name, age in (("b1", 2 * DAY), ("b2", DAY)):
        for node in (1, 2, 3):
            place.put(f"{name}/node{node}/dump.gz", archive((name, node)), age - 20 * node)
    assert not place.ship().get("failed")
    return place


@pytest.mark.parametrize("node", [1, 3])
def test_the_remains_of_a_stored_backup_are_skipped(shipped: Place, node: int) -> None:
    shipped.delete(f"b2/node{node}/dump.gz")
    result = shipped.ship()
    assert not result.get("failed") and not result["changed"]
    assert [note for note in result["notes"] if "b2 was skipped" in note and "00000002-" in note]
    assert shipped.keep_one() == ["b2"]
    assert len(list(shipped.store.glob("*/backups/*/data/*/dump.gz"))) == 3


@pytest.mark.parametrize("names", [["notes.txt"], ["node1/why", "Zürich.md"]])
def test_a_note_in_an_old_delivery_does_not_make_it_the_newest(shipped: Place, names: list[str]) -> None:
    for age in (3 * HOUR, 2 * HOUR):
        for name in names:
            shipped.put(f"b1/{name}", b"checked %d" % age, age)
        assert not shipped.ship().get("failed")
    assert shipped.stored() == ["b1", "b2", "b1", "b1"]
    (site,) = shipped.run("backup_info")["sites"]
    assert site["newest"].startswith("00000002-")


def test_the_remains_of_a_pruned_backup_are_skipped(shipped: Place) -> None:
    assert shipped.keep_one() == ["b2"]
    shipped.delete("b1/node1/dump.gz")
    assert [note for note in shipped.ship()["notes"] if "b1 was skipped" in note]
    assert shipped.stored() == ["b2"]


@pytest.mark.parametrize("name", ["b1", "b2"])
def test_a_new_backup_with_fewer_files_in_the_same_place_is_shipped(shipped: Place, name: str) -> None:
    shipped.keep_one()
    shipped.delete(f"{name}/node1/dump.gz")
    for node in (2, 3):
        shipped.put(f"{name}/node{node}/dump.gz", archive(node))
    shipped.ship(accept=["EMPTY_PART"])
    assert shipped.stored() == ["b2", name]


# -- fragments --


def put_nodes(place: Place, name: str, nodes: tuple[int, ...], age: int, of: str = "") -> None:
    """Deliver files of the backup ``of``, by default of the one with this name."""
    for node in nodes:
        place.put(f"{name}/node{node}/dump.gz", archive((of or name, node)), age - 20 * node)


@pytest.mark.parametrize("name", ["b1", "elsewhere"])
def test_a_fragment_with_a_new_time_is_fetched_once_and_never_published(shipped: Place, name: str) -> None:
    shipped.delete("b1/node1/dump.gz")
    put_nodes(shipped, name, (2, 3), 2 * HOUR, of="b1")
    assert [
        note for note in shipped.ship(accept=["EMPTY_PART"])["notes"] if f"{name} is a fragment of 00000001-" in note
    ]
    assert not shipped.ship()["changed"]
    assert shipped.keep_one() == ["b2"]
    assert not shipped.ship()["changed"]


def test_the_remains_of_a_copy_of_a_pruned_backup_are_skipped(shipped: Place) -> None:
    put_nodes(shipped, "b1", (1, 2, 3), 2 * HOUR)
    shipped.run("backup_verify", report_only=True)
    assert not shipped.ship().get("failed")
    assert shipped.keep_one() == ["b2"]
    shipped.delete("b1/node1/dump.gz")
    assert [note for note in shipped.ship()["notes"] if "b1 was skipped" in note and "00000001-" in note]
    assert shipped.stored() == ["b2"]


def test_a_fragment_of_a_backup_of_the_same_run_is_not_published(place: Place) -> None:
    put_nodes(place, "b1", (1, 2, 3), DAY)
    put_nodes(place, "half", (1, 2), 2 * HOUR, of="b1")
    assert not place.ship().get("failed")
    assert place.stored() == ["b1"]


@pytest.mark.parametrize("nodes", [(1, 2), (1, 2, 3)])
@pytest.mark.parametrize("is_noticed", [True, False])
def test_a_damaged_backup_keeps_no_good_files_out(shipped: Place, nodes: tuple[int, ...], is_noticed: bool) -> None:
    shipped.run("backup_verify", report_only=True)
    next(shipped.store.glob("*/backups/00000002-*/data/node1/dump.gz")).unlink()
    if is_noticed:
        shipped.run("backup_verify", report_only=True)
    for node in (1, 2, 3):
        shipped.delete(f"b2/node{node}/dump.gz")
    put_nodes(shipped, "copy", nodes, 2 * HOUR, of="b2")
    shipped.ship()
    assert shipped.stored() == ["b1", "b2", "copy"]


def test_the_stages_of_a_slow_delivery_displace_no_backup(shipped: Place) -> None:
    for node in (1, 2, 3):
        put_nodes(shipped, "b3", (node,), 2 * HOUR)
        warnings = [note for note in shipped.ship(accept=["SUSPECT"])["notes"] if note.startswith("PARTS_MISSING")]
        assert bool(warnings) == (node < 3)
    shipped.run("backup_verify", report_only=True)
    assert shipped.run("backup_prune", keep=3, max_copies=3)["verified"] == 3
    assert shipped.stored() == ["b1", "b2", "b3", "b3", "b3"]
    assert shipped.keep_one() == ["b3"]
    assert len(list(shipped.store.glob("*/backups/*/data/*/dump.gz"))) == 3


def test_published_remains_never_come_to_count(shipped: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(delivery_history.DeliveryHistory, "find_containing_backup", lambda _self, _part: None)
    put_nodes(shipped, "r1", (1, 2), 3 * HOUR, of="b1")
    put_nodes(shipped, "r2", (1, 2), 2 * HOUR, of="b2")
    shipped.ship()
    shipped.run("backup_verify", report_only=True)
    for _run in range(2):
        shipped.run("backup_prune", keep=1, max_copies=1)
        assert shipped.stored() == ["b1", "b2", "r1", "r2"]


def test_the_last_backup_with_all_files_stays_until_another_arrives(shipped: Place) -> None:
    for node in (1, 2):
        put_nodes(shipped, "b3", (node,), 3 * HOUR)
        shipped.ship()
        assert shipped.keep_one() == ["b2", "b3"]
    put_nodes(shipped, "b4", (1, 2), 2 * HOUR)
    assert not [note for note in shipped.ship()["notes"] if note.startswith("PARTS_MISSING")]
    assert shipped.keep_one() == ["b4"]


# -- parts --


@pytest.mark.parametrize(
    ("names", "whole"),
    [
        ("b.tgz.gpg.aa b.tgz.gpg.ab b.tgz.gpg.ac", noise(1, 250_000)),
        ("b.tgz.aa b.tgz.ab b.tgz.ac", archive(1, 250_000)),
        ("xaa xab", noise(1, 200_000)),
        ("b.001 b.002 b.003", noise(1, 250_000)),
        ("b_00 b_01", noise(1, 150_000)),
        ("b.z01 b.z02 b.zip", noise(1, 250_000)),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_the_parts_of_a_split_file_are_no_backups(place: Place, names: str, whole: bytes) -> None:
    for number, name in enumerate(names.split()):
        place.put(name, whole[number * 100_000 :][:100_000])
    place.put("whole", archive(2), DAY)
    assert [note for note in place.ship(state="listed")["notes"] if note.startswith("STRAY_FILE")]
    (reason,) = place.ship()["reasons"]
    assert reason["code"] == "STRAY_FILE" and "separate directory" in reason["remedy"]
    assert place.stored() == ["whole"]


@pytest.mark.parametrize(
    ("name", "contents", "apart"),
    [
        ("backup.00{}", [archive(1), archive(2), archive(3, 69_000)], 1),
        ("dump.tar.gz.{}", [b"Salted__" + noise(number, 70_000 - number // 2) for number in range(3)], 1),
        ("backup.00{}", [noise(1), noise(2), noise(3, 69_000)], HOUR),
        ("backup.00{}", [noise(1), noise(2), noise(3)], 1),
        ("backup.00{}", [noise(1, 70_001), noise(2)], 1),
        ("backup.2026120{}", [noise(1), noise(2), noise(3, 69_000)], 1),
    ],
    ids=["archives", "one header", "hourly", "one size", "any two", "dates"],
)
def test_backups_that_are_merely_numbered_are_shipped(
    place: Place, name: str, contents: list[bytes], apart: int
) -> None:
    for number, content in enumerate(contents, 1):
        place.put(name.format(number), content, DAY - number * apart)
    assert not place.ship().get("failed")
    assert len(place.stored()) == len(contents)


# -- copies --


def copy(place: Place, *names: str) -> None:
    for number, name in enumerate(names):
        place.put(name, archive(name), 2 * HOUR - number)


@pytest.mark.parametrize("form", ["b-%Y%m%d.gz", "%Y-%m-%dT%H:%M:%SZ"])
@pytest.mark.parametrize("select", ["all", "newest"])
def test_copies_are_ordered_by_the_dates_in_their_names(place: Place, form: str, select: str) -> None:
    newest, older, oldest = (time.strftime(form, time.gmtime(place.now - days * DAY)) for days in (1, 2, 300))
    copy(place, newest, older, oldest)
    assert [note for note in place.ship(select=select)["notes"] if "dates in their names" in note]
    assert place.stored() == ([oldest, older, newest] if select == "all" else [newest])
    assert place.keep_one() == [newest]


def dated(place: Place, age: int, form: str = "dsm-%Y%m%d-%H%M.tgz") -> str:
    return time.strftime(form, time.gmtime(place.now - age))


@pytest.mark.parametrize("days", [(2, 3, 4, 5), (5, 2, 3, 4), (4, 5, 3, 2)])
def test_slow_copies_are_ordered_by_their_dates(place: Place, days: tuple[int, ...]) -> None:
    for number, day in enumerate(days):
        place.put(dated(place, day * DAY), archive(day), 3 * HOUR - 400 * number)
    assert [note for note in place.ship()["notes"] if "different order" in note]
    assert place.stored() == [dated(place, day * DAY) for day in (5, 4, 3, 2)]
    assert place.keep_one() == [dated(place, 2 * DAY)]


def test_a_slow_copy_is_older_than_the_one_of_the_last_shipment(place: Place) -> None:
    for day in (2, 3, 4):
        place.put(dated(place, day * DAY), archive(day), (7 - day) * HOUR)
        place.ship()
    # The last to arrive stays as well.
    assert place.keep_one() == [dated(place, 2 * DAY), dated(place, 4 * DAY)]


@pytest.mark.parametrize(
    "names",
    [
        ("dsm-20201025-0245", "dsm-20201025-0200"),
        ("dsm-20201025-1400", "manual-20201025"),
        ("dsm-20201025-1400", "dsm-20201025-1500"),
        ("dsm-20201025-1400", "manual"),
    ],
    ids=["end of summer time", "only a day", "in order", "date of the directory"],
)
def test_dates_that_fit_the_order_make_no_copies(names: tuple[str, ...]) -> None:
    seen = [
        copied_deliveries.ListedDelivery(1603645200 + 900 * number, f"/since-20200101/{name}", True)
        for number, name in enumerate(names)
    ]
    assert not list(copied_deliveries.find_copied_deliveries(seen))


def test_dated_copies_are_older_than_what_the_store_has(place: Place) -> None:
    place.put("yesterday", archive(1), DAY)
    place.ship()
    copy(place, "b-20200102", "b-20200101")
    place.ship()
    # The last to arrive stays as well.
    assert place.keep_one() == ["yesterday", "b-20200102"]


@pytest.mark.parametrize("names", [("b7", "b9", "b8"), ("1f03a9c4", "7ce2210b", "d0b7745e")])
def test_copies_without_dates_stay_until_later_backups_replace_them(place: Place, names: tuple[str, ...]) -> None:
    place.put("yesterday", archive(1), DAY)
    copy(place, *names)
    assert [note for note in place.ship()["notes"] if note.startswith("CLOCK_SKEW") and "dsm_backup_now" in note]
    assert place.keep_one() == ["yesterday", *names]
    place.run("backup_pin", state="released", id=place.run("backup_info")["backups"][1]["id"], who="ada", why="old")
    assert place.keep_one() == ["yesterday", *names[1:]]
    place.put("later", archive(2), HOUR)
    assert place.ship()["notes"] == []
    assert place.keep_one() == ["later"]


@pytest.mark.parametrize("names", [("b9", "b10", "b11"), ("monday", "tuesday", "wednesday")])
def test_backups_in_quick_succession_are_no_copies(place: Place, names: tuple[str, ...]) -> None:
    copy(place, *names)
    assert not [note for note in place.ship()["notes"] if note.startswith("CLOCK_SKEW")]
    assert place.keep_one() == [names[-1]]
