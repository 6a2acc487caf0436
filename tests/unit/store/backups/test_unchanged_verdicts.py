# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A night without news adds one event, and each backup still tells when it was last read."""

from __future__ import annotations

import time
from pathlib import Path
from unittest import mock

import pytest
from many_backups import Filler, fill, store_of
from module_run import run

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import format_utc_time
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups import file_check, verify


@pytest.fixture
def filler(tmp_path: Path) -> Filler:
    filler = Filler(tmp_path, 6)
    fill(filler, *[""] * 6)
    assert play_night(filler, 0) == (filler.ids, filler.ids)
    return filler


def play_night(filler: Filler, night: int, **options: object) -> tuple[list[str], list[str]]:
    """Return the subjects of the new events, and the backups that say that they were read in this night."""
    known, now = store_of(filler).ledger.chain().count, time.time() + night * 86400
    with mock.patch("time.time", return_value=now):
        run("backup_verify", {"store": str(filler.path.parent), **options})
    store = store_of(filler)
    read = [entry.id for entry in store.entries() if entry.record["verified_at"] == format_utc_time(now)]
    return [event.subject for event in store.ledger.chain().events[known:]], read


def test_only_failed_and_changed_verdicts_have_their_own_event(filler: Filler) -> None:
    ids = filler.ids
    file = filler.backups / ids[2] / "data" / "backup.bin"
    content = file.read_bytes()
    for night, now in enumerate([b"damaged", b"damaged", content], 1):
        file.write_bytes(now)
        assert play_night(filler, night) == ([ids[2], "backups"], ids)
    assert play_night(filler, 4, run_id="again") == (["backups"], ids)
    assert play_night(filler, 5, run_id="again") == ([], [])
    assert play_night(filler, 6, ids=ids[::2]) == (["backups"], ids[::2])


def test_a_rotation_advances(filler: Filler) -> None:
    nights = [play_night(filler, night, slice="auto/3") for night in (1, 2, 3, 4)]
    assert nights == [(["backups"], filler.ids[first : first + 2]) for first in (0, 2, 4, 0)]


def test_a_long_run_records_on_its_way(filler: Filler, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(verify, "_LONGEST_UNRECORDED", -1)
    assert play_night(filler, 1) == (["backups"] * 6, filler.ids)


def test_damage_that_another_run_finds_after_the_reading_stands(filler: Filler, monkeypatch) -> None:
    real = file_check.read_in_chunks

    def read_in_chunks(path: str) -> object:
        if filler.ids[-1] in path:
            store_of(filler).ledger.append_all("other", [("verified", filler.ids[0], {"verdict": "failed"})])
        return real(path)

    monkeypatch.setattr(file_check, "read_in_chunks", read_in_chunks)
    play_night(filler, 1)
    assert [entry.verdict for entry in store_of(filler).entries()] == ["failed", *["ok"] * 5]
    assert store_of(filler).ledger.chain().head.data["count"] == 5
