# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``source_clean`` only deletes a delivery if the store has a verified copy of every byte."""

from __future__ import annotations

import errno
import hashlib
import json
import os
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from module_run import Answer, FakeOperations, FakeRunner, run

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship import source_cleanup, source_files
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.backup_listing import ShippedDelivery
from ansible_collections.kmsops.fortanix_dsm.plugins.modules import source_clean

HOST = "192.0.2.50"
OLD = 1_700_000_000


@pytest.fixture
def drop(tmp_path: Path) -> Path:
    path = tmp_path / "landing" / "backup"
    path.mkdir(parents=True)
    return path


def deliver(drop: Path, number: int, *, directory: bool = False, mtime: int = OLD, **facts: Any) -> dict[str, Any]:
    """Create a delivery, and return its facts and files in the store."""
    name = drop / f"backup_{number}"
    files = (
        {f"n1/t{part}/Data.db": bytes([number, part]) for part in (1, 2)} if directory else {name.name: b"x" * number}
    )
    listed = []
    for relative, content in files.items():
        path = name / relative if directory else name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
        os.utime(path, (mtime, mtime))
        sha256 = hashlib.sha256(content).hexdigest()
        listed.append({"path": relative, "size": len(content), "mtime": mtime, "sha256": sha256})
    source = {"host": HOST, "path": str(name), "layout": "single"}
    described = {"id": f"b{number}", "verified": True, "files": listed}
    return {**described, "source": source, **facts}


def clean(
    drop: Path, backups: list[dict[str, Any]], check: bool = False, only: list[str] | None = None, **options: Any
) -> Answer:
    """Run the module with the file lists of the backups in ``only``, or by default of all."""
    rows = [
        ShippedDelivery(
            one["id"],
            **one["source"],
            is_verified=one["verified"],
            is_suspect=one.get("suspect", False),
            newest_mtime=max((file["mtime"] for file in one["files"]), default=OLD),
            file_count=len(one["files"]),
        )
        for one in backups
    ]
    listed = {one["id"]: one["files"] for one in backups if only is None or one["id"] in only}
    params = {"backups": json.dumps(rows), "files": listed, "host": HOST, "root": str(drop), "older_than": 86400}
    params.update({"keep": 1, **options})
    given = {name: value for name, value in params.items() if value is not None}
    return run("source_clean", given, check=check, runner=FakeRunner(), operations=FakeOperations())


def reasons(answer: Answer) -> dict[str, list[str]]:
    return {one["id"]: [reason["code"] for reason in one["reasons"]] for one in answer.result["stays"]}


def files(drop: Path) -> list[str]:
    return sorted(str(path.relative_to(drop)) for path in drop.rglob("*") if not path.is_dir())


def test_old_and_verified_deliveries_go(drop: Path) -> None:
    backups = [deliver(drop, 1), deliver(drop, 2, directory=True), deliver(drop, 3), deliver(drop, 4)]
    (drop / "stranger").write_bytes(b"1")
    planned = clean(drop, backups, check=True)
    assert planned.result["removed"] == ["b1", "b2", "b3"] and len(files(drop)) == 6
    done = clean(drop, backups)
    assert done.result["removed"] == ["b1", "b2", "b3"] and done.result["freed"] == 1 + 4 + 3
    assert files(drop) == ["backup_4", "stranger"] and not (drop / "backup_2").exists()
    assert reasons(done) == {"b4": ["NEWEST"]}
    again = clean(drop, backups)
    assert not again.result["changed"] and reasons(again) == {"b4": ["NEWEST"]}


def test_whatever_speaks_against_it_is_said(drop: Path, tmp_path: Path) -> None:
    import time

    outside = tmp_path / "elsewhere"
    outside.mkdir()
    backups = [
        deliver(drop, 1, verified=False),
        deliver(drop, 2, suspect=True),
        deliver(drop, 3, mtime=int(time.time()) - 1000),
        deliver(outside, 4),
        deliver(drop, 5, files=[]),
        deliver(drop, 6),
        deliver(drop, 7),
        deliver(drop, 8, directory=True),
        deliver(drop, 9),
        deliver(drop, 10),
        deliver(drop, 11, mtime=int(time.time()) - 900),
    ]
    backups[5]["source"]["layout"] = "merged"
    (drop / "backup_7").write_bytes(b"y" * 7)
    os.utime(drop / "backup_7", (OLD, OLD))
    (drop / "backup_8" / "n1" / "t1" / "Data.db").unlink()
    (drop / "backup_9").unlink()
    (drop / "backup_9").symlink_to(drop / "backup_1")
    os.utime(drop / "backup_10", (OLD + 3600, OLD + 3600))  # as after a clock change
    before = files(drop)
    answer = clean(drop, backups)
    assert answer.result["removed"] == ["b8", "b10"], "what a killed run left of a delivery goes too"
    assert files(drop) == [path for path in before if not path.startswith(("backup_8/", "backup_10"))]
    assert answer.result["diff"]["before"]["files"] and answer.result["diff"]["after"] == {"files": []}
    assert reasons(answer) == {
        "b1": ["NOT_VERIFIED"],
        "b2": ["SUSPECT"],
        "b3": ["TOO_YOUNG"],
        "b4": ["OUTSIDE"],
        "b5": ["NOT_DESCRIBED"],
        "b6": ["LAYOUT"],
        "b7": ["CHANGED"],
        "b9": ["UNREADABLE"],
        "b11": ["NEWEST", "TOO_YOUNG"],
    }


def test_only_deliveries_that_may_go_and_still_exist_need_their_file_lists(drop: Path, monkeypatch) -> None:
    monkeypatch.setattr(source_cleanup, "_BATCH", 3)
    backups = [deliver(drop, number, directory=number > 2, verified=number != 4) for number in range(1, 8)]
    (drop / "backup_1").unlink()
    before = files(drop)
    answer = clean(drop, backups, files=None)
    assert answer.result["batches"] == [["b2", "b3"], ["b5"], ["b6"]]
    assert reasons(answer) == {"b4": ["NOT_VERIFIED"], "b7": ["NEWEST"]}
    assert not answer.result["changed"] and files(drop) == before


@pytest.mark.parametrize("facts", [{}, {"verified": False}])
def test_an_earlier_backup_never_deletes_from_a_delivery_that_is_kept(drop: Path, facts: dict[str, Any]) -> None:
    first, other = deliver(drop, 1, directory=True), deliver(drop, 2)
    stored_again = {**first, "id": "b3", **facts}
    before = files(drop)
    answer = clean(drop, [first, other, stored_again], keep=2)
    assert files(drop) == before and set(reasons(answer)) == {"b2", "b3"}


def test_a_delivery_whose_first_copy_was_damaged_goes(drop: Path) -> None:
    damaged = deliver(drop, 1, verified=False)
    answer = clean(drop, [damaged, {**damaged, "id": "b3", "verified": True}, deliver(drop, 2)])
    assert answer.result["removed"] == ["b3"] and files(drop) == ["backup_2"]


def test_a_link_on_the_way_leads_nowhere(drop: Path, tmp_path: Path) -> None:
    elsewhere = tmp_path / "elsewhere"
    elsewhere.mkdir()
    backup = deliver(elsewhere, 1, directory=True)
    (drop / "backup_1").symlink_to(elsewhere / "backup_1")
    backup["source"]["path"] = str(drop / "backup_1")
    answer = clean(drop, [backup, deliver(drop, 2)])
    assert reasons(answer)["b1"] == ["LINK", "LINK"] and len(files(elsewhere)) == 2


@pytest.mark.parametrize("path", ["../up", "/etc/passwd", "a/../../b", "", "a\nb"])
def test_names_that_climb_are_not_followed(drop: Path, path: str) -> None:
    backup = deliver(drop, 1)
    backup["files"][0]["path"] = path
    assert reasons(clean(drop, [backup, deliver(drop, 2)]))["b1"] == ["NOT_DESCRIBED"]


def test_another_source_is_not_ours(drop: Path) -> None:
    backup = deliver(drop, 1)
    backup["source"]["host"] = "192.0.2.51"
    answer = clean(drop, [backup, deliver(drop, 2)])
    assert reasons(answer) == {"b2": ["NEWEST"]} and files(drop) == ["backup_1", "backup_2"]


def written_to(path: Path) -> None:
    path.write_bytes(b"a new backup, which nobody has")


def replaced(path: Path) -> None:
    """Replace the file by another one with the same size and mtime."""
    other = path.with_name("other")
    other.write_bytes(b"y" * path.stat().st_size)
    os.utime(other, (OLD, OLD))
    other.replace(path)


def overwritten(path: Path) -> None:
    """Overwrite the file in place, with the same size and mtime."""
    path.write_bytes(b"y" * path.stat().st_size)
    os.utime(path, (OLD, OLD))


def moved_away(path: Path) -> None:
    """Rename the directory, and leave a symbolic link to it at the old path."""
    parent = path.parent
    parent.rename(parent.with_name("kept"))
    parent.symlink_to(parent.with_name("kept"))


def meanwhile(monkeypatch: pytest.MonkeyPatch, last: str, act: Callable[[], None]) -> None:
    """Call ``act`` right after the file whose path ends with ``last`` was read."""
    real = source_clean.check_source_file

    def difference(file: Any) -> Any:
        found = real(file)
        if file.path.endswith(last):
            act()
        return found

    monkeypatch.setattr(source_clean, "check_source_file", difference)


@pytest.mark.parametrize("change", [written_to, replaced, overwritten, moved_away, Path.unlink])
def test_a_delivery_that_changes_after_it_was_read_stays_as_a_whole(
    drop: Path, monkeypatch: pytest.MonkeyPatch, change: Callable[[Path], None]
) -> None:
    backups = [deliver(drop, 1, directory=True), deliver(drop, 2), deliver(drop, 3)]
    meanwhile(monkeypatch, "t2/Data.db", lambda: change(drop / "backup_1" / "n1" / "t2" / "Data.db"))
    done = clean(drop, backups)
    assert done.result["removed"] == ["b2"]
    assert reasons(done) == {"b1": ["CHANGED"], "b3": ["NEWEST"]}
    assert (drop / "backup_1" / "n1" / "t1" / "Data.db").exists()
    assert done.result["diff"]["after"]["files"][0] == str(drop / "backup_1" / "n1" / "t1" / "Data.db")


def test_the_rest_stays_when_a_file_changes_while_others_of_its_delivery_go(
    drop: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    backups = [deliver(drop, 1, directory=True), deliver(drop, 2)]
    real = os.unlink

    def unlink(path: Any, *more: Any, **named: Any) -> None:
        real(path, *more, **named)
        written_to(drop / "backup_1" / "n1" / "t2" / "Data.db")

    monkeypatch.setattr(os, "unlink", unlink)
    done = clean(drop, backups)
    assert (done.result["changed"], done.result["removed"], done.result["freed"]) == (True, [], 2)
    assert reasons(done)["b1"] == ["CHANGED"] and "backup_1/n1/t2/Data.db" in files(drop)


def test_a_hard_link_in_a_delivery_that_went_before_is_no_change(drop: Path) -> None:
    """Some delivery hosts store identical files only once (rsync --link-dest, cp -al)."""
    backups = [deliver(drop, number, directory=True) for number in (1, 2, 3)]
    for part in ("t1", "t2"):
        second = drop / "backup_2" / "n1" / part / "Data.db"
        second.unlink()
        os.link(drop / "backup_1" / "n1" / part / "Data.db", second)
    backups[1]["files"] = backups[0]["files"]
    assert clean(drop, backups).result["removed"] == ["b1", "b2"]


def test_directories_that_dsm_delivers_to_stay(tmp_path: Path) -> None:
    """With source /drop/*/backup_*, each node delivers to its own directory below the root /drop."""
    drop = tmp_path / "drop" / "landing"
    backups = [deliver(drop / f"n{number}", number, directory=number == 2) for number in (1, 2, 3)]
    assert clean(drop, backups).result["removed"] == ["b1", "b2"]
    assert os.listdir(drop / "n1") == os.listdir(drop / "n2") == []


def test_a_delivery_that_cannot_be_removed_stops_no_other(drop: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    backups = [deliver(drop, number) for number in (1, 2, 3)]
    real = os.unlink

    def unlink(path: Any, *more: Any, **named: Any) -> None:
        if str(path).endswith("backup_1"):
            raise OSError(errno.EIO, "Input/output error", str(path))
        real(path, *more, **named)

    monkeypatch.setattr(os, "unlink", unlink)
    told = clean(drop, backups)
    assert told.failed and told.result["error_code"] == "REMOVE_FAILED" and told.result["remedy"]
    assert [(one["code"], "backup_1 cannot be" in one["message"]) for one in told.result["reasons"]] == [
        ("REMOVE_FAILED", True)
    ]
    details = told.result["details"]
    assert (details["removed"], details["freed"]) == (["b2"], 2)
    assert {one["id"] for one in details["stays"]} == {"b1", "b3"}
    assert files(drop) == ["backup_1", "backup_3"]


@pytest.mark.parametrize(("only", "gone"), [(None, ["b1", "b2", "b3"]), (["b2", "b4", "b9"], ["b2"]), ([], [])])
def test_only_what_is_named_goes_and_all_others_count(drop: Path, only: list[str] | None, gone: list[str]) -> None:
    backups = [deliver(drop, number) for number in (1, 2, 3, 4)]
    done = clean(drop, backups, only=only)
    assert done.result["removed"] == gone
    assert reasons(done) == ({} if only == [] else {"b4": ["NEWEST"]})
    assert len(files(drop)) == 4 - len(gone)


@pytest.mark.parametrize(
    ("options", "code"),
    [
        ({"older_than": 3599}, "TOO_EAGER"),
        ({"older_than": float("nan")}, "TOO_EAGER"),
        ({"older_than": float("inf")}, "TOO_EAGER"),
        ({"keep": 0}, "KEEP_NOTHING"),
        ({"root": "/"}, "BAD_ROOT"),
        ({"root": "/home"}, "BAD_ROOT"),
        ({"root": "/nonexistent/drop"}, "BAD_ROOT"),
    ],
)
def test_wrong_use(drop: Path, options: dict[str, Any], code: str) -> None:
    answer = clean(drop, [deliver(drop, 1), deliver(drop, 2)], **options)
    assert answer.failed and answer.result["error_code"] == code and answer.result["remedy"]
    assert len(files(drop)) == 2


@pytest.mark.parametrize(
    ("before", "now", "goes"),
    [
        ({}, {}, True),
        # On some mounts, the inode of a file can change at any time.
        ({}, {"inode": 7}, True),
        # Another hard link to the file was deleted before.
        ({}, {"ctime": 99, "links": 1}, True),
        ({}, {"ctime": 99, "links": 1, "inode": 7}, False),
        # sshfs shows the mtime as ctime, so only the inode reveals that the file was replaced.
        ({"ctime": 20}, {"ctime": 20, "inode": 7}, False),
        *(({}, {name: 99}, False) for name in ("device", "size", "mtime", "ctime")),
    ],
)
def test_only_the_file_that_was_read_goes(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, before: dict[str, int], now: dict[str, int], goes: bool
) -> None:
    read = source_files.FileState(device=1, inode=10, size=6, mtime=20, ctime=30, links=2)._replace(**before)
    monkeypatch.setattr(source_files, "read_file_state", lambda _path: read._replace(**now))
    path = tmp_path / "sdkms.tar.gz"
    path.write_bytes(b"backup")
    file = source_files.SourceFile(str(path), 6, 0, "")
    assert bool(source_files.delete_delivery_files(str(path), {file: read}, str(tmp_path))) is not goes
    assert path.exists() is not goes
