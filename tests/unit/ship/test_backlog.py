# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deliveries that a full store has skipped are shipped once they fit, and never displace a newer backup."""

from __future__ import annotations

import os
import time
from typing import Any

import pytest
from delivery_place import DAY, HOUR, Place, archive

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship import deliveries, source_clocks
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore

SIZE = len(archive(0))
HOURLY = "0 * * * *"
SKIPPED = [f"b{hour}" for hour in range(1, 13)]


class Disk:
    """A file system whose capacity is counted in backups."""

    def __init__(self, place: Place, monkeypatch: pytest.MonkeyPatch) -> None:
        self.capacity = 100

        def read_free_space(_store: ClusterStore) -> tuple[int, int]:
            stored = len(list(place.store.glob("*/backups/*")))
            return int((self.capacity - stored + 0.5) * SIZE), 1000

        monkeypatch.setattr(ClusterStore, "free", read_free_space)


def deliver(place: Place, hour: int) -> None:
    place.put(f"b{hour}", archive(hour), (20 - hour) * HOUR)


def ship(place: Place, **options: Any) -> Any:
    return place.ship(headroom=0, **options)


def find_newest(place: Place) -> str:
    info = place.run("backup_info")
    (newest,) = [backup for backup in info["backups"] if backup["id"] == info["sites"][0]["newest"]]
    return os.path.basename(newest["source"]["path"])


@pytest.fixture
def disk(local: Place, monkeypatch: pytest.MonkeyPatch) -> Disk:
    """A full disk with b0 and b13. The backups between them were skipped."""
    disk = Disk(local, monkeypatch)
    deliver(local, 0)
    ship(local)
    disk.capacity = 2
    for hour in range(1, 14):
        deliver(local, hour)
    assert ship(local)["error_code"] == "STORE_FULL"
    assert local.stored() == ["b0", "b13"]
    return disk


def test_skipped_backups_arrive_as_older_backups_and_are_no_flood(local: Place, disk: Disk) -> None:
    disk.capacity = 100
    assert not ship(local, cron_schedule=HOURLY).get("failed")
    assert local.stored() == ["b0", "b13", *SKIPPED]
    assert find_newest(local) == "b13"
    assert "b13" in local.keep_one()
    assert not ship(local)["changed"]


def test_they_wait_without_failing_the_run(local: Place, disk: Disk) -> None:
    result = ship(local)
    assert not result.get("failed") and not result["changed"]
    assert [note for note in result["notes"] if "12 older backups" in note]


def test_they_leave_room_for_new_backups_and_for_the_next_one(local: Place, disk: Disk) -> None:
    disk.capacity = 6
    deliver(local, 14)
    shipped = [backup["source"]["path"] for backup in ship(local)["backups"] if not backup["already"]]
    assert list(map(os.path.basename, shipped)) == ["b14", "b11", "b12"]
    deliver(local, 15)
    assert not ship(local).get("failed")
    assert local.stored() == ["b0", "b13", "b11", "b12", "b14", "b15"]


def test_they_leave_room_for_a_day_of_scheduled_backups(local: Place, disk: Disk) -> None:
    disk.capacity = 2 + 24 + 1
    ship(local, cron_schedule=HOURLY)
    assert local.stored() == ["b0", "b13", "b12"]


def test_a_changed_clock_makes_none_of_them_the_newest(local: Place, disk: Disk, monkeypatch) -> None:
    disk.capacity = 100
    behind = source_clocks.ClockSkew(-5 * HOUR, -5 * HOUR)
    monkeypatch.setattr(deliveries.DeliveryCollector, "clock_skew", lambda _self, _delivery: behind)
    assert [note for note in ship(local)["notes"] if "5 older backups will stay" in note]
    assert find_newest(local) == "b13"


def test_they_do_not_hide_that_the_newest_backup_is_suspect(local: Place, disk: Disk) -> None:
    disk.capacity = 3
    local.put("b14", archive(14, 20_000), 2 * HOUR)
    assert ship(local)["error_code"] == "SUSPECT"
    disk.capacity = 100
    assert ship(local)["changed"]
    assert local.run("backup_verify")["error_code"] == "SUSPECT"


def test_skipped_copies_are_still_dated_by_their_names(local: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    disk = Disk(local, monkeypatch)
    disk.capacity = 1
    names = [time.strftime("b-%Y%m%d", time.gmtime(local.now - days * DAY)) for days in (2, 3, 4)]
    for number, name in enumerate(names):
        local.put(name, archive(name), 2 * HOUR - number)
    ship(local)
    disk.capacity = 100
    ship(local)
    assert sorted(local.stored()) == sorted(names) and find_newest(local) == names[0]
