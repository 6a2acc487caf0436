# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shares that lack an operation, files of gigabytes, and what killed runs leave."""

from __future__ import annotations

import errno
import fcntl
import json
import os
import runpy
import sys
from pathlib import Path
from typing import Any

import pytest
from many_backups import Filler, fill, store_of
from store_runs import module, prune, verify

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._setup import store_setup

LOOK = Path(__file__).resolve().parents[3] / "roles/backup_store/files/look.py"


@pytest.fixture
def filled(tmp_path: Path) -> Filler:
    filler = Filler(tmp_path / "store", 2)
    fill(filler, "ok", "ok")
    return filler


def lacking(monkeypatch: pytest.MonkeyPatch, owner: Any, name: str, number: int) -> None:
    def fail(*_given: Any) -> None:
        raise OSError(number, os.strerror(number))

    monkeypatch.setattr(owner, name, fail)


@pytest.mark.parametrize(
    ("owner", "name", "operation"),
    [
        (os, "getlogin", None),
        (fcntl, "flock", "lock a file"),
        (os, "fchmod", "set the mode of a file"),
        (os, "rename", "rename a directory"),
    ],
)
def test_the_setup_tries_what_the_store_needs(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: Any, owner: Any, name: str, operation: str | None
) -> None:
    lacking(monkeypatch, owner, name, errno.EOPNOTSUPP)
    monkeypatch.setattr(sys, "argv", ["-", "true", "", "/missing", "/missing", str(tmp_path / "store"), "--try"])
    runpy.run_path(str(LOOK))
    seen = json.loads(capsys.readouterr().out)
    assert seen["file_system"].get("operation") == operation
    state = store_setup.StoreState(file_system=seen["file_system"])
    assert [one.code for one in store_setup._check_file_system(state)] == ["STORE_FILE_SYSTEM"] * bool(operation)
    assert list(tmp_path.iterdir()) == []


def test_without_locks_nothing_is_deleted_and_a_recovery_reads(filled: Filler, monkeypatch: pytest.MonkeyPatch) -> None:
    lacking(monkeypatch, fcntl, "flock", errno.ENOLCK)
    assert prune(filled, keep=1, max_copies=1, fails=True).error_code == "STORE_FILE_SYSTEM"
    store = store_of(filled)
    with store.reading(filled.ids[0]), store.staging(filled.ids[0], "dr1"):
        assert store.require_manifest(filled.ids[0]).id == filled.ids[0]


def test_a_manifest_of_gigabytes_fails_its_backup_only(filled: Filler) -> None:
    os.truncate(filled.backups / filled.ids[0] / "manifest.json", 3 << 30)
    assert [one.verdict for one in verify(filled).verdicts] == ["failed", "ok"]


def test_an_event_log_that_has_grown_to_junk_is_repaired(filled: Filler) -> None:
    os.truncate(filled.path / "ledger.jsonl", 100 << 20)
    assert module("ledger", filled, state="verified", fails=True).error_code == "LEDGER_BROKEN"
    repaired = module("ledger", filled, state="repaired")
    assert (repaired.kept, os.path.getsize(repaired.damaged_file)) == (4, 100 << 20)
    assert module("ledger", filled, state="verified").problems == []


def test_what_killed_runs_have_left_is_deleted(filled: Filler) -> None:
    backup = filled.backups / filled.ids[0]
    left = [filled.path / ".other.jsonl.a1b2c3d4", backup / ".manifest.json.a1b2c3d4", backup / f"staging.{'0' * 64}"]
    in_use = [backup / ".notes.json.a1b2c3d4", backup / "data" / ".manifest.json.a1b2c3d4"]
    for path in (*left, *in_use):
        path.touch()
    prune(filled, keep=2)
    assert [path for path in (*left, *in_use) if path.exists()] == in_use


def test_a_second_store_gets_a_checksum_file_that_it_has_missed(filled: Filler, tmp_path: Path) -> None:
    (tmp_path / "second").mkdir()
    options = {"store": str(tmp_path / "second"), "other": {"path": str(filled.path.parent)}}
    module("backup_replicate", filled, **options)
    (filled.backups / filled.ids[1] / "beside").mkdir()
    (filled.backups / filled.ids[1] / "beside" / "backup.bin.sha256").write_text("0" * 64)
    module("backup_replicate", filled, **options)
    assert [path.name for path in (tmp_path / "second").glob("*/backups/*/beside/*")] == ["backup.bin.sha256"]


def test_a_timer_that_never_comes_is_refused() -> None:
    timers = [{"job": "verify", "calendar": "*-02-30"}]
    wish = store_setup.StoreWish(timers=timers, leave_timers=True)
    (reason,) = store_setup._check_timers(
        wish, store_setup.StoreState(calendars=[{"rc": 0, "stdout": "  Next elapse: never"}]), []
    )
    assert "never occur" in reason.message
