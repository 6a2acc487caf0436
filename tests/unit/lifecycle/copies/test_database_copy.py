# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies of the files of a database: complete, independent of the live files, and never half there."""

from __future__ import annotations

import errno
import json
import os
import shutil
import subprocess
from pathlib import Path

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.database import kept_copies
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.database.kept_copies import KeptCopy
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.copies import database_copy

LOG, DATA, TOC = "commitlog/CommitLog-7-1.log", "data/keys/nb-1-big-Data.db", "data/keys/nb-1-big-TOC.txt"
UNFINISHED = "data/keys/nb-2-big-Data.db"
FILES = {LOG: "logged", DATA: "flushed", TOC: "Data.db", UNFINISHED: "half"}
UNTIL = "1970-01-31T00:00:00Z"


def write(top: Path, files: dict[str, str]) -> None:
    for name, text in files.items():
        (top / name).parent.mkdir(parents=True, exist_ok=True)
        (top / name).write_text(text)


def content(copy: KeptCopy) -> dict[str, str]:
    top = Path(copy.path, "database")
    return {str(path.relative_to(top)): path.read_text() for path in top.rglob("*") if path.is_file()}


@pytest.fixture
def source(tmp_path):
    write(tmp_path / "cassandra", FILES)
    return tmp_path / "cassandra"


@pytest.fixture
def place(tmp_path):
    (tmp_path / "kept").mkdir()
    return str(tmp_path / "kept")


@pytest.fixture
def make(source, place):
    def made(may_link=True):
        path = kept_copies.choose_new_copy_path(place, "f" * 64, 0)
        return database_copy.copy_database(
            KeptCopy(path, "f" * 64, str(source), "then", UNTIL, notes=("a note",)), may_link
        )

    return made


def after_each_listing(monkeypatch, source, change):
    """Call ``change`` with the number of each listing of the database, right after it."""
    real, listings = database_copy.list_database_files, []

    def files_in(top):
        found = real(top)
        if top == str(source):
            listings.append(top)
            change(len(listings))
        return found

    monkeypatch.setattr(database_copy, "list_database_files", files_in)
    return listings


def test_a_copy_has_all_files_and_is_listed(make, place):
    copy = make()
    assert content(copy) == FILES
    assert (copy.bytes, copy.linked, copy.notes) == (24, 1, ("a note",))
    assert copy.path == f"{place}/19700101T000000Z-ffffffffffffffff"
    assert kept_copies.list_kept_copies(place) == [copy]
    assert sorted(os.listdir(copy.path)) == ["SHA256SUMS", "database", "manifest.json"]
    manifest = json.loads(Path(copy.path, "manifest.json").read_text())
    assert (manifest["schema"], "path" in manifest) == (2, False)
    assert os.stat(copy.path).st_mode & 0o777 == 0o700
    assert Path(copy.path, "database", LOG).stat().st_mode & 0o777 == 0o600


@pytest.mark.skipif(not shutil.which("sha256sum"), reason="needs sha256sum")
def test_sha256sum_verifies_it_whatever_the_names(make, source):
    write(source, {"two\nlines": "1", "back\\nslash": "2", " blank \udcff": "3"})
    copy = make()
    done = subprocess.run(["sha256sum", "-c", "--strict", "SHA256SUMS"], cwd=copy.path, capture_output=True, check=True)
    assert done.stdout.count(b": OK") == 7
    lines = Path(copy.path, "SHA256SUMS").read_bytes().splitlines()
    assert sum(line.startswith(b"\\") for line in lines) == 2
    assert database_copy.is_intact(copy)


def test_only_finished_sstables_are_linked_and_the_live_files_stay_as_they_are(make, source):
    (source / DATA).chmod(0o644)
    os.utime(source / LOG, ns=(5, 5))
    copy = make()
    assert [name for name in FILES if Path(copy.path, "database", name).samefile(source / name)] == [DATA]
    assert (source / DATA).stat().st_mode & 0o777 == 0o644
    assert Path(copy.path, "database", LOG).stat().st_mtime_ns == 5


def forbid_links(monkeypatch, top):
    real = os.link

    def link(source, target):
        if source.startswith(str(top)):
            raise OSError(errno.EXDEV, "another mount")
        real(source, target)

    monkeypatch.setattr(os, "link", link)


def test_files_are_copied_where_links_are_forbidden_or_fail(make, monkeypatch):
    assert make(may_link=False).linked == 0
    forbid_links(monkeypatch, "/")
    copy = make()
    assert (copy.linked, content(copy)) == (0, FILES)


def test_symbolic_links_are_followed_but_not_in_a_circle(make, source, tmp_path):
    write(tmp_path / "disk", {"nb-3-big-Data.db": "elsewhere"})
    (source / "more").symlink_to(tmp_path / "disk")
    (source / "data/keys/nb-1-big-Index.db").symlink_to(tmp_path / "disk/nb-3-big-Data.db")
    (source / "data/up").symlink_to(source)
    (source / "dangling").symlink_to(tmp_path / "nothing")
    os.mkfifo(source / "pipe")
    copy = make()
    shutil.rmtree(tmp_path / "disk")
    assert content(copy) == {**FILES, "more/nb-3-big-Data.db": "elsewhere", "data/keys/nb-1-big-Index.db": "elsewhere"}
    assert copy.linked == 1


@pytest.mark.parametrize("when", [1, 2])
def test_a_compaction_during_the_copy_loses_nothing(make, source, monkeypatch, when):
    compacted = {UNFINISHED: "half and flushed", "data/keys/nb-2-big-TOC.txt": "Data.db"}

    def compact(number):
        if number == when:
            write(source, compacted)
            (source / DATA).unlink()
            (source / TOC).unlink()

    after_each_listing(monkeypatch, source, compact)
    copy = make()
    assert content(copy) == {LOG: "logged", **compacted}
    assert (copy.notes, copy.linked, copy.bytes) == (("a note",), 1, 29)
    assert database_copy.is_intact(copy)


def test_what_was_logged_during_the_first_pass_is_taken_too(make, source, monkeypatch):
    real = database_copy._build_checksum_line

    def log_more(name, path):
        if name == UNFINISHED:
            write(source, {LOG: "logged later"})
        return real(name, path)

    monkeypatch.setattr(database_copy, "_build_checksum_line", log_more)
    listings = after_each_listing(monkeypatch, source, lambda _number: None)
    assert content(make())[LOG] == "logged later"
    assert len(listings) == 3


def test_a_file_is_only_taken_again_if_it_is_another_one(make, source, place, monkeypatch):
    real, taken = database_copy._copy_file, []

    def copy_then_replace(name, target, file):
        real(name, target, file)
        taken.append(os.path.relpath(name, source))
        assert target.startswith(f"{place}/.incomplete/")
        if taken == [LOG, TOC, UNFINISHED]:
            write(source, {"new": "HALF"})
            os.utime(source / "new", ns=(file.modified, file.modified))
            (source / "new").rename(source / UNFINISHED)

    monkeypatch.setattr(database_copy, "_copy_file", copy_then_replace)
    assert content(make())[UNFINISHED] == "HALF"
    assert taken == [LOG, TOC, UNFINISHED, LOG, UNFINISHED]


def test_files_know_their_file_system(source):
    assert database_copy.list_database_files(str(source))[DATA].device == source.stat().st_dev


def test_a_linked_file_that_is_touched_is_linked_again(make, source, monkeypatch):
    after_each_listing(monkeypatch, source, lambda number: os.utime(source / DATA, (number, number)))
    copy = make()
    assert (content(copy), (source / DATA).read_text()) == (FILES, "flushed")
    assert "next" not in os.listdir(copy.path)


def test_a_database_that_never_settles_is_copied_with_a_note(make, source, monkeypatch):
    after_each_listing(monkeypatch, source, lambda number: write(source, {f"hints/{number}": "x"}))
    copy = make()
    assert copy.notes == ("a note", database_copy.UNSETTLED)
    assert sorted(content(copy)) == sorted([*FILES, "hints/1", "hints/2", "hints/3", "hints/4"])


def test_a_full_disk_leaves_nothing(make, place, monkeypatch):
    def full(*_given):
        raise OSError(errno.ENOSPC, "full")

    monkeypatch.setattr(database_copy, "write_json", full)
    with pytest.raises(OSError, match="full"):
        make()
    assert os.listdir(place) == []


def test_a_failed_clean_up_does_not_hide_the_cause(make, monkeypatch):
    def fails_with(text):
        def fail(*_given):
            raise OSError(text)

        return fail

    monkeypatch.setattr(database_copy, "write_json", fails_with("the cause"))
    monkeypatch.setattr(database_copy, "delete_incomplete_copy", fails_with("another"))
    with pytest.raises(OSError, match="the cause"):
        make()


def test_what_a_kill_leaves_is_not_listed(make, place, monkeypatch):
    def killed(*_given):
        raise KeyboardInterrupt

    with monkeypatch.context() as patches, pytest.raises(KeyboardInterrupt):
        patches.setattr(database_copy, "write_json", killed)
        make()
    assert (os.listdir(place), kept_copies.list_kept_copies(place)) == ([".incomplete"], [])


def test_everything_is_on_the_disk_before_the_copy_has_its_name(make, place, monkeypatch):
    before, after = set(), set()
    monkeypatch.setattr(
        os, "fsync", lambda file: (after if kept_copies.list_kept_copies(place) else before).add(os.fstat(file).st_ino)
    )
    top = Path(make().path)
    assert {path.stat().st_ino for path in (top, *top.rglob("*"))} <= before
    assert after == {os.stat(place).st_ino, Path(place).parent.stat().st_ino}


def test_a_cluster_without_a_fingerprint_gets_a_name(place):
    assert kept_copies.choose_new_copy_path(place, "", 0) == f"{place}/19700101T000000Z-unknown"


def test_no_copy_replaces_another(make, place):
    paths = [make().path for _number in range(3)]
    assert [path[len(paths[0]) :] for path in paths] == ["", "-2", "-3"]
    assert [copy.path for copy in kept_copies.list_kept_copies(place)] == paths


@pytest.mark.parametrize("harm", ["changed", "deleted", "no checksums"])
def test_harm_is_found(make, harm):
    copy = make()
    assert database_copy.is_intact(copy)
    file = Path(copy.path, "SHA256SUMS" if harm == "no checksums" else f"database/{LOG}")
    file.write_text("LOGGED") if harm == "changed" else file.unlink()
    assert not database_copy.is_intact(copy)


def test_a_copy_has_files_only_as_they_were(make, source):
    copy = make()
    assert database_copy.has_current_files(copy, FILES)
    write(source, {LOG: "LOGGED"})
    assert database_copy.has_current_files(copy, [DATA])
    assert not database_copy.has_current_files(copy, [DATA, LOG])
    assert not database_copy.has_current_files(copy, ["vanished"])


def take_snapshot(source):
    (source / "snapshot").mkdir()
    for name in (DATA, TOC):
        os.link(source / name, source / "snapshot" / Path(name).name)


@pytest.mark.parametrize(
    ("links", "capacity", "copied", "reserve"),
    [
        ("work", 1000, 17, 160),
        ("work", 17000, 17, 2720),
        ("work", 17010, 17, 17),
        ("are switched off", 1000, 24, 160),
        ("end at a bind mount", 1000, 24, 160),
        ("work nowhere", 1000, 38, 160),
    ],
)
def test_room_is_needed_for_what_is_not_linked_and_for_the_kubelet(
    source, place, monkeypatch, links, capacity, copied, reserve
):
    take_snapshot(source)
    if top := {"end at a bind mount": source, "work nowhere": "/"}.get(links):
        forbid_links(monkeypatch, top)
    monkeypatch.setattr(os, "statvfs", lambda _path: os.statvfs_result((0, 10, capacity // 10, *[0] * 7)))
    files, may_link = database_copy.list_database_files(str(source)), links != "are switched off"
    for enough in (copied + reserve, None):
        monkeypatch.setattr(database_copy, "read_free_space", lambda _path, free=enough: free)
        database_copy.require_free_space(files, f"{place}/not/yet", may_link)
    monkeypatch.setattr(database_copy, "read_free_space", lambda _path: copied + reserve - 1)
    with pytest.raises(OSError, match=f"needs {copied} bytes and must leave {reserve} ") as raised:
        database_copy.require_free_space(files, place, may_link)
    assert (raised.value.errno, os.listdir(place)) == (errno.ENOSPC, ["not"])


@pytest.mark.parametrize(("other_disk", "copied"), [(0, 17), (1, 24)])
def test_check_mode_expects_links_within_a_file_system(source, place, monkeypatch, other_disk, copied):
    take_snapshot(source)
    files = database_copy.list_database_files(str(source))
    files = {name: file._replace(device=file.device + other_disk) for name, file in files.items()}
    monkeypatch.setattr(database_copy, "read_free_space", lambda _path: 0)
    with pytest.raises(OSError, match=f"needs {copied} bytes"):
        database_copy.require_free_space(files, f"{place}/not/yet", may_link=True, may_write=False)
    assert os.listdir(place) == []


@pytest.mark.parametrize("when", [1, 2])
def test_a_snapshot_takes_no_space_in_a_copy(make, source, monkeypatch, when):
    after_each_listing(monkeypatch, source, lambda number: number == when and take_snapshot(source))
    copy = make(may_link=False)
    top = Path(copy.path, "database")
    assert (top / "snapshot/nb-1-big-Data.db").samefile(top / DATA)
    assert not (top / DATA).samefile(source / DATA)
    assert (copy.bytes, copy.linked, database_copy.is_intact(copy)) == (24, 0, True)


def test_a_renamed_file_is_not_taken_from_its_successor(make, source, monkeypatch):
    def rename(number):
        if number == 1:
            write(source, {"a-new-file-asks-for-another-pass": ""})
        if number == 2:
            (source / UNFINISHED).rename(source / "renamed")
            write(source, {UNFINISHED: "successor"})

    after_each_listing(monkeypatch, source, rename)
    taken = content(make())
    assert (taken["renamed"], taken[UNFINISHED]) == ("half", "successor")


def test_a_file_that_stays_as_it_is_is_read_once(make, monkeypatch):
    real, read = database_copy.read_in_chunks, []
    monkeypatch.setattr(database_copy, "read_in_chunks", lambda path: read.append(path) or real(path))
    make()
    assert sum(path.endswith(DATA) for path in read) == 1


def test_only_root_reaches_the_links_that_are_tried(source, place, monkeypatch):
    modes = []
    monkeypatch.setattr(os, "link", lambda _live, link: modes.append(Path(link).parent.stat().st_mode & 0o777))
    database_copy.require_free_space(database_copy.list_database_files(str(source)), place, may_link=True)
    assert set(modes) == {0o700}


def test_the_commit_log_is_taken_again_although_it_looks_unchanged(make, source, monkeypatch):
    def log(number):
        write(source, {LOG: f"entry{number}"})
        os.utime(source / LOG, (1, 1))

    log(0)
    after_each_listing(monkeypatch, source, log)
    assert content(make())[LOG] == "entry2"


def test_a_copy_of_an_earlier_release_never_expires(make, place):
    copy = make()
    manifest = Path(copy.path, "manifest.json")
    manifest.write_text(json.dumps({**json.loads(manifest.read_text()), "schema": 1}))
    assert kept_copies.list_kept_copies(place) == [copy._replace(until="")]


def test_a_copy_without_a_date_is_listed_with_its_last_backup(make, place):
    copy = make()._replace(until="", last_backup="00000007")
    database_copy.write_manifest(copy, copy.path)
    assert kept_copies.list_kept_copies(place) == [copy]


def test_a_manifest_may_lack_the_last_backup(make, place):
    copy = make()
    manifest = Path(copy.path, "manifest.json")
    fields = json.loads(manifest.read_text())
    del fields["last_backup"]
    manifest.write_text(json.dumps(fields))
    assert kept_copies.list_kept_copies(place) == [copy]


def test_a_copy_expires_after_its_last_second(make):
    copy = make()
    assert not copy.has_expired(30 * 86400)
    assert copy.has_expired(30 * 86400 + 1)


@pytest.mark.parametrize("damage", [None, "{", "{}", {"until": "1"}, {"bytes": "many"}, {"notes": 1}])
def test_a_copy_with_a_damaged_manifest_is_listed_and_never_expires(make, place, damage):
    copy = make()
    manifest = Path(copy.path, "manifest.json")
    if isinstance(damage, dict):
        damage = json.dumps({**json.loads(manifest.read_text()), **damage})
    manifest.write_text(damage) if damage else manifest.unlink()
    assert kept_copies.list_kept_copies(place) == [KeptCopy(copy.path)]
    assert not KeptCopy(copy.path).has_expired(1e10)


def test_other_directories_are_no_copies(make, place):
    assert kept_copies.list_kept_copies(f"{place}/missing") == []
    assert kept_copies.describe_copies_taking_space(place) == ""
    copy = make()
    assert f"{copy.path} (24 bytes)" in kept_copies.describe_copies_taking_space(place)
    os.rename(copy.path, f"{copy.path}.mine")
    assert kept_copies.list_kept_copies(place) == []
