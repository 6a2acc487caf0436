# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verification finds every kind of damage in stored backups, and a rotation reads every file."""

from __future__ import annotations

import contextlib
import errno
import hashlib
import io
import os
import random
import shutil
import tarfile
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from many_backups import FINGERPRINT, Filler, failing, fill, forge, golden, resealed, store_of
from store_runs import Killed, Result, metrics, module, pin, prune, unpublish, verify

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import DsmError
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship import staging
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups import (
    backup_verdict,
    file_check,
    manifest,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups import verify as _verify
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.ledger_file import LedgerFile
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store_info import read_store_info


@pytest.fixture
def filler(tmp_path: Path) -> Filler:
    return Filler(tmp_path, 8)


def codes(result: Result) -> list[list[str]]:
    return [sorted({reason.code for reason in verdict.reasons}) for verdict in result.verdicts]


def doubts(result: Result) -> list[str]:
    return [reason.code for reason in result.reasons]


def verdict_of(filler: Filler, index: int = -1) -> str:
    return str(read_store_info(str(filler.path.parent), "", "")["backups"][index]["verdict"])


def archive(size: int = 20_000) -> bytes:
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w:gz") as packed:
        for number in range(3):
            member = tarfile.TarInfo(f"dsm/nb-{number}-big-Data.db")
            member.size = size
            packed.addfile(member, io.BytesIO(random.Random(number).randbytes(size)))
    return out.getvalue()


def test_what_is_right_is_ok_and_recorded_once_a_run(filler: Filler) -> None:
    (name,) = fill(filler, "", files=(("backup.tar.gz", archive()),))
    assert codes(verify(filler, check=True)) == [[]] and verdict_of(filler) == "unverified"
    for _again in range(2):
        (verdict,) = verify(filler, run_id="one").verdicts
    assert (verdict.verdict, verdict.structure, verdict.files, verdict.partial) == ("ok", "archive", 1, False)
    (listed,) = module("backup_info", filler).backups
    facts = {"verdict": "ok", "digest": listed.digest, "bytes": listed.bytes, "codes": [], "not_checked": ""}
    assert recorded(filler) == [(name, facts)]
    assert listed.verified and listed.last_full_read and metrics(filler)["least_recent_read_timestamp_seconds"]


def test_the_answer_is_one_sentence(filler: Filler, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(time, "time", lambda: filler.start + 14 * 3600 + 52 * 60)
    filler.publish(files=(("backup", archive()),))
    filler.close()
    assert verify(filler, fails=True, require=["config"]).msg.startswith(
        "The backup is intact, but other checks failed."
    )
    for size in range(13):
        fill(filler, "ok", files=(("backup", archive(30_000 + size)),))
    assert verify(filler).summary == "All 14 backups are intact. The newest is 52 min old."
    assert verify(filler, slice="auto/7").summary.startswith("Read 2 of 14 backups and found no damage. The newest is")
    assert verify(filler, max_age=60).summary == "All 14 backups are intact, but the newest is too old."


def test_a_backup_that_cannot_be_read_to_its_end_is_not_checked_and_still_counts(filler: Filler) -> None:
    fill(filler, "", files=(("backup", archive()),))
    fill(filler, "", files=(("backup", b"Salted__" + bytes(30_000)),))
    sentence = "1 backup was not checked for completeness: the format is unknown, or encrypted."
    result = verify(filler)
    assert result.summary.startswith("All 2 backups match their checksums. The newest is")
    assert sentence in result.summary
    assert [(verdict.verdict, bool(verdict.not_checked)) for verdict in result.verdicts] == [("ok", 0), ("ok", 1)]
    catalogue = module("backup_info", filler)
    assert [(item.verified, bool(item.not_checked)) for item in catalogue.backups] == [(True, False), (True, True)]
    for table in (result.table, catalogue.table):
        assert ["checksums only" in row for row in table[1:]] == [False, True]
    count, warning, _history, _heading, newest, oldest = module(
        "backup_table", filler, keep=2, dr_nodes={"dr1": ""}
    ).table
    assert count.endswith("2 verified (1 by checksums only).")
    assert warning.startswith(sentence)
    assert (" checksums only " in newest, " yes " in oldest) == (True, True)
    assert metrics(filler)["verified_copies"] == 2
    assert all(sentence in verify(filler, slice=f"{turn}/2").summary for turn in (1, 2))


def test_a_verdict_that_does_not_say_what_was_checked_goes_by_the_manifest(filler: Filler) -> None:
    fill(filler, "ok", files=(("backup", archive()),), structure="unknown")
    assert module("backup_info", filler).backups[0].not_checked == "its format was not known when it arrived"
    verify(filler)
    assert module("backup_info", filler).backups[0].not_checked == ""


def recorded(filler: Filler) -> list[tuple[str, dict[str, Any]]]:
    """Subject and data of each ``verified`` event, without those that the filler wrote."""
    chain = store_of(filler).ledger.require_intact()
    return [(one.subject, dict(one.data)) for one in chain.events if one.kind == "verified" and one.run_id != "fill"]


# -- damaged files -----------------------------------------------------------------------------------------------------


def test_every_flipped_bit_is_found(filler: Filler) -> None:
    (name,) = fill(filler, "ok", files=(("a/backup.bin", bytes(64)), ("b", b"x")))
    path = filler.backups / name / "data" / "a" / "backup.bin"
    for position in range(0, 64, 7):
        flipped = bytearray(64)
        flipped[position] ^= 1 << position % 8
        path.write_bytes(flipped)
        result = verify(filler)
        assert codes(result) == [["CORRUPT"]] and "a/backup.bin" in result.verdicts[0].reasons[0].message
    assert verdict_of(filler) == "failed"
    path.write_bytes(bytes(64))
    assert codes(verify(filler)) == [[]] and verdict_of(filler) == "ok"


@pytest.mark.parametrize("part", [0, 15])
def test_a_truncated_file_cannot_be_accepted(filler: Filler, part: int) -> None:
    whole = archive()
    (name,) = fill(filler, "ok", files=(("backup.tar.gz", whole),))
    (filler.backups / name / "data" / "backup.tar.gz").write_bytes(whole[: len(whole) * part // 16])
    result = verify(filler)
    assert codes(result) == [["CORRUPT", "WRONG_SIZE"]] and verdict_of(filler) == "failed"
    error = verify(filler, fails=True, accept=["WRONG_SIZE", "CORRUPT"])
    assert {reason.code for reason in error.reasons} == {"CORRUPT", "WRONG_SIZE"}


@pytest.mark.parametrize("part", [1, 15])
def test_a_stream_that_was_cut_before_it_was_hashed(filler: Filler, part: int) -> None:
    """The checksums are those of the truncated file, so only its structure shows the damage."""
    whole = archive()
    fill(filler, "ok", files=(("backup.tar.gz", whole[: len(whole) * part // 16]),))
    assert codes(verify(filler)) == [["TRUNCATED"]]


def test_files_that_are_missing_added_or_no_files(filler: Filler) -> None:
    fill(filler, *["ok"] * 4, files=(("data.db", b"1"), ("more.db", b"2")))
    data = [filler.backups / name / "data" for name in filler.ids]
    (data[0] / "more.db").unlink()
    (data[1] / "third.db").write_bytes(b"3")
    (data[2] / "more.db").unlink()
    (data[2] / "more.db").symlink_to("data.db")
    shutil.rmtree(data[3])
    result = verify(filler)
    assert codes(result) == [["MISSING_FILE"], [], ["NOT_A_FILE"], ["UNREADABLE"]]
    assert doubts(result) == ["EXTRA_FILE"]


@pytest.mark.parametrize("stray", [".DS_Store", "@eaDir/backup.bin/thumbnail", "unreadable/file"])
def test_an_extra_file_fails_the_run_but_not_the_backup(
    filler: Filler, monkeypatch: pytest.MonkeyPatch, stray: str
) -> None:
    for name in fill(filler, "ok", "", "ok"):
        path = filler.backups / name / "data" / stray
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(b"x")
    failing(monkeypatch, os, "listdir", "/data/unreadable", errno.EACCES)
    error = verify(filler, fails=True)
    assert error.error_code == "EXTRA_FILE" and stray.split("/", maxsplit=1)[0] in error.msg and "Remove" in error.msg
    assert [verdict_of(filler, index) for index in range(3)] == ["ok"] * 3
    assert staging.find_newest_usable_backup(store_of(filler)) == filler.ids[-1]
    prune(filler, keep=1, max_copies=2)
    assert [entry.id for entry in store_of(filler).entries()] == filler.ids[1:], "pruning relies on them as before"


def test_an_extra_file_hides_no_damage(filler: Filler, monkeypatch: pytest.MonkeyPatch) -> None:
    fill(filler, "ok", files=(("backup.tar.gz", archive()[:9000]),))
    fill(filler, "ok", files=(("tables/data.db", b"1"),))
    for name in filler.ids:
        (filler.backups / name / "data" / "Thumbs.db").write_bytes(b"x")
    failing(monkeypatch, os, "listdir", "/data/tables", errno.EIO)
    assert codes(verify(filler)) == [["TRUNCATED"], ["UNREADABLE"]]


@pytest.mark.parametrize(
    ("before", "found", "after"),
    [
        ("ok", ["EXTRA_FILE"], "unverified"),
        ("", ["EXTRA_FILE"], "unverified"),
        ("failed", ["EXTRA_FILE"], "failed"),
        ("ok", ["CORRUPT", "EXTRA_FILE"], "failed"),
    ],
)
def test_an_earlier_release_failed_a_backup_for_an_extra_file(
    filler: Filler, before: str, found: list[str], after: str
) -> None:
    (name,) = fill(filler, before)
    store_of(filler).ledger.append_all("old", [("verified", name, {"verdict": "failed", "codes": found})])
    assert verdict_of(filler) == after
    verify(filler, slice="1/1")
    assert verdict_of(filler) == "ok"


def test_a_backup_with_a_broken_manifest_stops_failing_once_it_was_shipped_again(filler: Filler) -> None:
    same = (("backup.bin", b"same"),)
    (broken,) = fill(filler, "ok", files=same)
    other, copy = *fill(filler, "ok"), *fill(filler, "ok", files=same)
    for name in (broken, other):
        (filler.backups / name / "manifest.json").write_bytes(b"")
    assert codes(verify(filler)) == [["EMPTY"], ["EMPTY"], []], "the damage is reported once"
    result = verify(filler)
    assert [verdict.id for verdict in result.verdicts] == [other, copy]
    assert f"{broken} is damaged and was shipped again as {copy}." in result.notes


# -- manifests and the event log ---------------------------------------------------------------------------------------


def test_every_bad_manifest_fails(filler: Filler) -> None:
    fill(filler, *["ok"] * 6)
    paths = [filler.backups / name / "manifest.json" for name in filler.ids]
    paths[0].write_bytes(b"")
    paths[1].write_bytes(paths[1].read_bytes()[:-20])
    resealed(paths[2], schema=2)
    resealed(paths[3], fingerprint="ab" * 32)
    paths[4].write_bytes(paths[5].read_bytes())
    paths[5].unlink()
    paths[5].mkdir()
    result = verify(filler)
    assert codes(result) == [["EMPTY"], ["UNREADABLE"], ["NEWER_SCHEMA"], ["FOREIGN"], ["FOREIGN"], ["UNREADABLE"]]
    assert {verdict.verdict for verdict in result.verdicts} == {"failed"}
    assert doubts(result) == ["NO_BACKUP"], "they failed, and are not lost"


def test_what_is_no_directory_of_a_backup_fails_and_stops_nothing(filler: Filler) -> None:
    first = filler.publish("", sealed=())
    stray = f"00000002-{first[9:]}"
    (filler.backups / stray).write_bytes(b"")
    os.symlink("/nowhere", filler.backups / f"00000003-{first[9:]}")
    filler.ids += [stray, "3"]
    fill(filler, "")
    result = verify(filler)
    assert codes(result) == [[], ["UNREADABLE"], []] and "Not a directory" in result.verdicts[1].reasons[0].message
    assert codes(verify(filler, ids=[stray])) == [["UNREADABLE"]]
    assert [one["state"] for one in read_store_info(str(filler.path.parent), "", "")["backups"]] == [
        "published", "failed", "incomplete", "published",
    ]  # fmt: skip


def test_a_file_of_before_the_calendar_is_late_like_any_other(filler: Filler) -> None:
    entry = manifest.FileEntry("backup.bin", 10, -(10**11), hashlib.sha256(b"0123456789").hexdigest())
    fill(filler, "", files=[("backup.bin", b"0123456789")], recorded_files=(entry,))
    result = verify(filler, cron_schedule="0 * * * *")
    assert codes(result) == [[]] and doubts(result) == ["LATE"]
    assert "0001-01-01T00:00:00Z" in result.reasons[0].message
    assert doubts(verify(filler, max_age=259200.0)) == ["STALE"], "it came today"


FORGERIES: dict[str, Any] = {
    "sealed_for": [],
    "snapshot_started": "2026-11-21T01:00:01Z",
    "published_at": "2001-01-01T00:00:00Z",
    "provenance": "proved_by_restore",
    "version": "5.4.2032",
    "accepted": ["SHRUNK"],
    "ledger": {"sequence": 0, "hash": "1" * 64},
}


@pytest.mark.parametrize("fact", FORGERIES)
def test_a_manifest_that_says_something_else_of_the_same_files(filler: Filler, fact: str) -> None:
    other, name = fill(filler, "ok", "ok", sealed=(golden(),))
    resealed(filler.backups / name / "manifest.json", **{fact: FORGERIES[fact]})
    assert verdict_of(filler) == "failed" and staging.find_newest_usable_backup(store_of(filler)) == other
    assert codes(verify(filler)) == [[], ["TAMPERED"]]
    resealed(filler.backups / other / "manifest.json", **{fact: FORGERIES[fact]})
    with pytest.raises(DsmError):
        staging.find_newest_usable_backup(store_of(filler))


def test_what_an_older_release_recorded_is_compared_fact_by_fact(filler: Filler) -> None:
    for _index in range(2):
        filler.publish("", sealed=(golden(),))
    filler.forget("manifest")
    filler.close()
    assert codes(verify(filler)) == [[], []]
    resealed(filler.backups / filler.ids[0] / "manifest.json", sealed_for=[], version="5.4.2032")
    (verdict, _right) = verify(filler).verdicts
    assert verdict.reasons[0].message == (
        f"the manifest of {filler.ids[0]} differs from the event log (sealed_for, version), so one of them was modified"
    )


def test_what_the_ledger_does_not_know_or_misses_is_said(filler: Filler) -> None:
    fill(filler, *["ok"] * 3)
    filler.publish("")
    shutil.rmtree(filler.backups / filler.ids[0])
    (filler.backups / filler.ids[1] / "manifest.json").unlink()
    result = verify(filler)
    assert doubts(result) == ["LOST", "UNRECORDED"]
    assert filler.ids[0] in result.reasons[0].message and filler.ids[1] in result.reasons[0].message
    assert filler.ids[3] in result.reasons[1].message
    assert not any(reason.hard for reason in result.reasons)
    assert [one.code for one in verify(filler, accept=["LOST", "UNRECORDED"]).accepted] == ["LOST", "UNRECORDED"]
    verify(filler, fails=True, accept=["LOST"])


def test_an_empty_store_fails(filler: Filler) -> None:
    result = verify(filler)
    assert doubts(result) == ["NO_BACKUP"] and result.reasons[0].hard
    error = verify(filler, fails=True, accept=["NO_BACKUP"])
    assert error.error_code == "NO_BACKUP" and error.msg.startswith("Verification failed: no backup was read.")


def test_a_ledger_that_cannot_be_trusted_is_said_and_nothing_else_is_asked_of_it(filler: Filler) -> None:
    filler.publish()
    head = filler.head
    assert head is not None
    fill(filler, "ok", ledger={"sequence": head.sequence, "hash": head.hash})
    path = filler.path / "ledger.jsonl"
    lines = path.read_bytes().splitlines(keepends=True)
    shutil.rmtree(filler.backups / filler.ids[0])
    path.write_bytes(lines[0])
    rolled = verify(filler)
    assert doubts(rolled) == ["LEDGER_ROLLED_BACK"] and not rolled.reasons[0].hard
    path.write_bytes(lines[0].replace(b"5.4", b"5.5") + b"".join(lines[1:]))
    broken = verify(filler)
    assert doubts(broken) == ["LEDGER_BROKEN"] and not broken.reasons[0].hard
    assert path.read_bytes().startswith(lines[0].replace(b"5.4", b"5.5")) and len(path.read_bytes().splitlines()) == 4


@pytest.mark.parametrize(("count", "said"), [(1, ""), (5, ""), (6, " and 1 more"), (7, " and 2 more")])
def test_many_names_are_cut_short(filler: Filler, count: int, said: str) -> None:
    fill(filler, *["ok"] * (count + 1))
    for name in filler.ids[:count]:
        shutil.rmtree(filler.backups / name)
    (lost,) = verify(filler, check=True).reasons
    names = ", ".join(filler.ids[: min(count, 5)])
    missing = "its manifest or its whole directory is missing"
    assert lost.message == f"{names}{said} was stored and never pruned, but {missing}."


def test_what_is_wrong_stands_out_of_the_table(filler: Filler) -> None:
    ids = fill(filler, *["ok"] * 9)
    data = next((filler.backups / ids[4] / "data").iterdir())
    data.write_bytes(b"X" * data.stat().st_size)
    lines = verify(filler).table
    assert [line.split("  ")[0] for line in lines] == [
        "BACKUP",
        f"{ids[0]} to {ids[3]} (4)",
        ids[4],
        f"{ids[5]} to {ids[8]} (4)",
    ]
    assert " whole " in lines[1] and "failed   " in lines[2] and "its SHA-256 differs" in lines[2]
    for name in ids:
        data = next((filler.backups / name / "data").iterdir())
        data.write_bytes(b"X" * data.stat().st_size)
    assert [line.split("  ")[0] for line in verify(filler).table[1:]] == ids, "each that failed has its line"


def test_what_is_wrong_is_counted(filler: Filler) -> None:
    for content in (b"1", b"2", b"3"):
        fill(filler, "ok", files=(("a", content),))
    (filler.backups / filler.ids[0] / "data" / "a").write_bytes(b"?")
    (filler.backups / filler.ids[1] / "data" / "a").unlink()
    error = verify(filler, fails=True)
    assert error.msg.startswith("VERIFY_FAILED: Verification failed (2 of 3 backups).")
    assert error.error_code == "VERIFY_FAILED"
    assert [one["verdict"] for one in error.details["verdicts"]] == ["failed", "failed", "ok"]
    assert verify(filler, ids=filler.ids[:1], fails=True).error_code == "CORRUPT"


# -- age and size of the newest backup ---------------------------------------------------------------------------------


def test_a_backup_that_is_due_and_did_not_come(filler: Filler) -> None:
    now = time.time()
    fill(filler, "ok", when=now - 7000)
    hourly = f"{time.gmtime(now - 5000).tm_min} * * * *"
    assert doubts(verify(filler, cron_schedule=hourly, grace=1000.0)) == ["LATE"]
    assert doubts(verify(filler, cron_schedule=hourly, grace=6000.0)) == []
    assert doubts(verify(filler, max_age=6900.0)) == ["STALE"]
    assert "delivery host" in verify(filler, max_age=6900.0).reasons[0].remedy
    assert doubts(verify(filler, max_age=7100.0)) == []


@pytest.mark.parametrize("pruned", [False, True])
def test_what_is_shipped_again_is_no_new_backup(filler: Filler, pruned: bool) -> None:
    """An old backup is delivered again. The store still has its first copy, or has pruned it."""
    now = time.time()
    same = [("night.tar.gz", bytes(10))]
    first = filler.publish(when=now - 9000, files=same)
    newest = filler.publish(when=now - 7000)
    if pruned:
        shutil.rmtree(filler.backups / first)
        filler.event("pruned", first, {"digest": "", "verdict": "ok"}, now - 6000)
    (again,) = fill(filler, "ok", when=now - 10, files=same)
    assert doubts(verify(filler, max_age=6900.0)) == ["STALE"] and doubts(verify(filler, max_age=7100.0)) == []
    result = verify(filler)
    assert [one["newest_verified"] for one in result.sites] == [newest]
    assert [one["copies"] for one in result.sites] == [2]
    assert staging.find_newest_usable_backup(store_of(filler)) == newest != again
    told = metrics(filler)
    assert told["verified_copies"] == 2 and float(told["last_success_age_seconds"]) > 6900
    assert float(told["last_success_taken_timestamp_seconds"]) <= float(told["last_success_timestamp_seconds"])


def test_an_old_backup_that_arrives_again_after_a_failover_is_not_the_newest(filler: Filler) -> None:
    new, same = "bb" * 32, [("night", b"1")]
    _old, newest = fill(filler, "ok", files=same) + fill(filler, "ok")
    filler.event("accepted", "dr1", {"fingerprint": new, "declared": True}, 0)
    fill(filler, "ok", files=same, fingerprint=new, generation=2)
    store = ClusterStore.open(
        str(filler.path.parent), new, uid="", members=(), run_id="", new_cluster=False, create=True
    )
    assert staging.find_newest_usable_backup(store) == newest == verify(filler).sites[0].newest


def test_a_much_smaller_one_is_noticed(filler: Filler) -> None:
    filler.publish(files=(("a", bytes(100)),))
    fill(filler, "ok", files=(("a", bytes(50)),))
    assert doubts(verify(filler, min_ratio=0.51)) == ["SHRUNK"]
    assert doubts(verify(filler, min_ratio=0.5)) == [] and doubts(verify(filler)) == []


def test_provenance(filler: Filler) -> None:
    fill(filler, "ok")
    result = verify(filler, provenance="by_template")
    assert doubts(result) == ["PROVENANCE"] and result.verdicts[0].provenance == "by_source"
    assert not result.reasons[0].hard
    filler.event("proved", "dr1", {"backup": filler.ids[0]}, time.time())
    filler.close()
    result = verify(filler, provenance="by_template")
    assert doubts(result) == [] and result.verdicts[0].provenance == "proved_by_restore"
    fill(filler, "ok", provenance="by_template")
    assert doubts(verify(filler, provenance="by_template")) == []


# -- rotation ----------------------------------------------------------------------------------------------------------


def read(result: Result) -> list[str]:
    return [one.id for one in result.verdicts if one.files and not one.partial]


def test_a_rotation_reads_new_backups_and_those_that_were_read_longest_ago(filler: Filler) -> None:
    ids = fill(filler, *["ok"] * 7)
    verify(filler, ids=ids[:1])
    assert read(verify(filler, slice="auto/4", check=True)) == ids[1:3]
    ids += fill(filler, "")
    runs = [verify(filler, slice="auto/4", run_id="always the same") for _run in range(5)]
    assert [[ids.index(name) for name in read(one)] for one in runs] == [[1, 2, 7], [3, 4], [5, 6], [0, 1], [2, 7]]
    assert [one.turn for one in runs] == [1, 2, 3, 4, 1]


def test_fixed_slices_read_each_backup_once_and_hide_no_damage(filler: Filler) -> None:
    ids = fill(filler, *["ok"] * 6)
    assert sorted(name for turn in (1, 2, 3) for name in read(verify(filler, slice=f"{turn}/3"))) == ids
    (filler.backups / ids[0] / "data" / "backup.bin").write_bytes(b"9876543210")
    (filler.backups / ids[1] / "data" / "backup.bin").unlink()
    runs = [verify(filler, slice=f"{turn}/3") for turn in (1, 2, 3) * 2]
    assert [codes(one)[1] for one in runs] == [["MISSING_FILE"]] * 6
    assert sorted(codes(one)[0] + doubts(one) for one in runs[3:]) == [["CORRUPT"], ["STILL_FAILED"], ["STILL_FAILED"]]


@pytest.mark.parametrize("text", ["0/7", "8/7", "1/0", "auto/0", "auto", "-1/7", "1/7\n", "1/7/7", "1/99999"])
def test_what_is_no_slice(filler: Filler, text: str) -> None:
    assert verify(filler, slice=text, fails=True).error_code == "BAD_SLICE"


# -- while other processes change the store ---------------------------------------------------------------------------


def before_reading(monkeypatch: pytest.MonkeyPatch, name: str, act: Callable[[], object]) -> None:
    """Call ``act`` after verify listed the store, right before it reads backup ``name``."""
    real = ClusterStore.reading

    @contextlib.contextmanager
    def reading(self: ClusterStore, backup_id: str) -> Iterator[None]:
        if backup_id == name:
            monkeypatch.undo()
            act()
        with real(self, backup_id):
            yield

    monkeypatch.setattr(ClusterStore, "reading", reading)


def pruned(filler: Filler, until: str = "") -> None:
    """Prune all but the newest backup. If ``until`` is given, the run is killed at that step."""

    def checkpoint(step: str) -> None:
        if step == until:
            raise Killed

    with contextlib.suppress(Killed):
        prune(filler, checkpoint, keep=1, max_copies=1)


@pytest.mark.parametrize("until", ["unpublished", "data removed", "recorded", ""])
def test_what_is_pruned_while_others_are_read_is_no_failure(
    filler: Filler, monkeypatch: pytest.MonkeyPatch, until: str
) -> None:
    ids = fill(filler, "ok", "ok", "ok")
    before_reading(monkeypatch, ids[0], lambda: pruned(filler, until))
    result = verify(filler)
    assert not (filler.backups / ids[0] / "manifest.json").exists(), "it was un-published when its turn came"
    # The run that was killed while it deleted the first backup did not touch the second one.
    stayed = ids[1:] if until else ids[2:]
    assert [(one.id, one.verdict) for one in result.verdicts] == [(name, "ok") for name in stayed]
    assert [subject for subject, _data in recorded(filler)] == stayed
    assert result.notes == [f"{name} was pruned before it could be read." for name in ids if name not in stayed]
    assert doubts(result) == []
    assert result.sites[0]["copies"] == len(stayed)


def test_what_was_named_and_is_pruned_meanwhile_is_missing(filler: Filler, monkeypatch: pytest.MonkeyPatch) -> None:
    ids = fill(filler, "ok", "ok", "ok")
    before_reading(monkeypatch, ids[1], lambda: pruned(filler))
    result = verify(filler, ids=ids[1:])
    assert codes(result) == [["NOT_PUBLISHED"], []] and result.notes == []
    assert [subject for subject, _data in recorded(filler)] == ids[2:]


@pytest.mark.parametrize("what", ["manifest.json", "data", "."])
def test_what_is_gone_and_was_not_pruned_is_failed(filler: Filler, monkeypatch: pytest.MonkeyPatch, what: str) -> None:
    ids = fill(filler, "ok", "ok", "ok")
    taken = filler.path.parent / "taken"
    before_reading(monkeypatch, ids[1], lambda: os.rename((filler.backups / ids[1] / what).resolve(), taken))
    result = verify(filler)
    assert codes(result) == [[], ["UNREADABLE" if what == "data" else "NO_MANIFEST"], []] and result.notes == []
    assert [data["verdict"] for _subject, data in recorded(filler)] == ["ok", "failed", "ok"]


def test_the_newest_is_the_newest_that_is_left(filler: Filler, monkeypatch: pytest.MonkeyPatch) -> None:
    ids = fill(filler, "ok", "ok", "ok")
    before_reading(monkeypatch, ids[2], lambda: unpublish(filler, ids[2]))
    result = verify(filler, newest=True)
    assert [(one.id, one.verdict) for one in result.verdicts] == [(ids[1], "ok")]
    assert result.notes == [f"{ids[2]} was pruned before it could be read."]


def test_nothing_left_to_read_is_no_success(filler: Filler, monkeypatch: pytest.MonkeyPatch) -> None:
    (name,) = fill(filler, "ok")
    before_reading(monkeypatch, name, lambda: unpublish(filler, name))
    assert verify(filler, fails=True).error_code == "NO_BACKUP" and recorded(filler) == []


def test_what_a_repair_brings_meanwhile_is_what_is_verified(filler: Filler, monkeypatch: pytest.MonkeyPatch) -> None:
    ids = fill(filler, "ok", "ok", "ok")
    good = store_of(filler).require_manifest(ids[1])
    landed = filler.path / "repair" / ids[1]
    shutil.copytree(filler.backups / ids[1] / "data", landed / "data")
    forge(filler, ids[1])
    before_reading(monkeypatch, ids[1], lambda: store_of(filler).replace_backup(good))
    result = verify(filler)
    assert codes(result) == [[], [], []] and result.verdicts[1].digest == good.digest
    assert recorded(filler)[1][1]["digest"] == good.digest


def test_what_is_pruned_while_the_store_is_listed_is_not_unknown(
    filler: Filler, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A whole prune runs after verify listed the store and before it reads the event log."""
    ids = fill(filler, "ok", "ok", "ok")
    real = LedgerFile.chain

    def chain(self: LedgerFile) -> Any:
        monkeypatch.undo()
        pruned(filler)
        return real(self)

    monkeypatch.setattr(LedgerFile, "chain", chain)
    result = verify(filler)
    assert doubts(result) == [] and [one.id for one in result.verdicts] == ids[2:]


# -- selection of backups ----------------------------------------------------------------------------------------------


def test_choosing(filler: Filler) -> None:
    fill(filler, *["ok"] * 3)
    assert [one.id for one in verify(filler).verdicts] == filler.ids
    assert [one.id for one in verify(filler, newest=True).verdicts] == filler.ids[2:]
    result = verify(filler, ids=[filler.ids[1], "nothing"])
    assert [one.id for one in result.verdicts] == [filler.ids[1], "nothing"]
    assert codes(result) == [[], ["NOT_PUBLISHED"]]


def test_it_reads_nothing_that_prune_is_removing(filler: Filler) -> None:
    filler.publish()
    fill(filler, "ok")
    unpublish(filler, filler.ids[0])
    result = verify(filler)
    assert [one.id for one in result.verdicts] == filler.ids[1:]
    assert doubts(result) == ["LOST"], "nobody ends what was begun"
    assert "prune_backups" in result.reasons[0].remedy and "'pruned'" not in result.reasons[0].remedy
    with store_of(filler).locked():
        assert doubts(verify(filler)) == []
        shutil.rmtree(filler.backups / filler.ids[0])
        assert doubts(verify(filler)) == ["LOST"], "a prune leaves the manifest under another name"


def test_of_two_clusters_the_one_to_read_is_named(tmp_path: Path, filler: Filler) -> None:
    ids = fill(filler, "ok")
    fill(Filler(tmp_path, 1, fingerprint="ab" * 32), "ok", "ok")
    assert read(verify(filler, fingerprint=FINGERPRINT)) == ids
    for wrong in ({}, {"fingerprint": "cd" * 32}, {"cluster_id": "ef" * 8}):
        assert verify(filler, fails=True, **wrong).error_code == "UNKNOWN_CLUSTER"


def while_reading(monkeypatch: pytest.MonkeyPatch, part: str, act: Callable[[], object]) -> None:
    """Call ``act`` after a file with ``part`` in its path was read, before its checksum is compared."""
    real = file_check.read_in_chunks

    def pieces(path: str) -> Iterator[bytes]:
        read = [bytes(piece) for piece in real(path)]
        if part in path:
            monkeypatch.undo()
            act()
        yield from read

    monkeypatch.setattr(file_check, "read_in_chunks", pieces)


def test_who_is_contradicted_by_the_ledger_does_not_say_ok(filler: Filler, monkeypatch: pytest.MonkeyPatch) -> None:
    fill(filler, *[""] * 2)

    def other_run() -> None:
        failed = {"verdict": "failed", "digest": "", "codes": ["CORRUPT"]}
        filler.event("verified", filler.ids[0], failed, time.time())
        filler.close()

    while_reading(monkeypatch, filler.ids[0], other_run)
    result = verify(filler)
    assert codes(result) == [["CONTRADICTED"], []] and result.verdicts[0].verdict == "failed"
    assert "CORRUPT" in result.verdicts[0].reasons[0].message and verdict_of(filler, 0) == "failed"


def test_what_else_is_recorded_meanwhile_contradicts_nothing(filler: Filler, monkeypatch: pytest.MonkeyPatch) -> None:
    """The new events are about other backups, or do not report damage of this one."""
    name, other = fill(filler, "", "")

    def others() -> None:
        shipped = dict(store_of(filler).ledger.require_intact().events[1].data)
        filler.event("shipped", other, shipped, time.time())
        filler.event("verified", other, {"verdict": "failed", "digest": shipped["digest"]}, time.time())
        filler.event("verified", name, {"verdict": "ok"}, time.time())
        filler.event("proved", name, {"backup": name}, time.time())
        filler.close()

    while_reading(monkeypatch, name, others)
    result = verify(filler, ids=[name])
    assert codes(result) == [[]] and result.notes == [] and [subject for subject, _data in recorded(filler)] == [name]


def test_what_is_recorded_as_shipped_meanwhile_stays_unverified(
    filler: Filler, monkeypatch: pytest.MonkeyPatch
) -> None:
    fill(filler, "")
    (shipped,) = store_of(filler).ledger.require_intact().events

    def shipping() -> None:
        filler.event("shipped", filler.ids[0], dict(shipped.data), time.time())
        filler.close()

    while_reading(monkeypatch, filler.ids[0], shipping)
    result = verify(filler)
    assert codes(result) == [[]] and "remains unverified" in result.notes[0] and verdict_of(filler) == "unverified"


# -- when the store itself fails ---------------------------------------------------------------------------------------


def test_what_a_broken_ledger_found_good_is_not_verified(filler: Filler, tmp_path: Path) -> None:
    """The events after the damage may say that these backups failed."""
    fill(filler, *["ok"] * 2)
    with open(filler.path / "ledger.jsonl", "ab") as file:
        file.write(b"{}\n")
    said = read_store_info(str(filler.path.parent), "", "")
    assert [one["verdict"] for one in said["backups"]] == ["unverified"] * 2
    assert [one["reasons"][0]["code"] for one in said["backups"]] == ["LEDGER_BROKEN"] * 2
    assert said["sites"][0]["verified"] == 0
    assert metrics(filler)["verified_copies"] == 0
    with pytest.raises(DsmError) as caught:
        staging.find_newest_usable_backup(store_of(filler))
    assert caught.value.code == "LEDGER_BROKEN"


@pytest.mark.parametrize(
    ("number", "code"), [(errno.ENOSPC, "STORE_FULL"), (errno.EIO, "STORE_UNWRITABLE"), (errno.EBADF, "UNREADABLE")]
)
def test_verdicts_that_cannot_be_recorded_are_told_and_end_nothing(
    filler: Filler, monkeypatch: pytest.MonkeyPatch, number: int, code: str
) -> None:
    fill(filler, *[""] * 3)

    def failing(*_arguments: Any) -> int:
        raise OSError(number, os.strerror(number))

    monkeypatch.setattr(os, "pwrite", failing)
    (filler.backups / filler.ids[1] / "data" / "backup.bin").write_bytes(b"9876543210")
    result = verify(filler)
    assert codes(result) == [[], ["CORRUPT"], []] and doubts(result) == [code] and result.reasons[0].hard


def test_a_directory_that_the_kernel_does_not_open_fails_and_stops_nothing(
    filler: Filler, monkeypatch: pytest.MonkeyPatch
) -> None:
    fill(filler, *["ok"] * 3)
    broken = str(filler.backups / filler.ids[1])
    failing(monkeypatch, os, "open", broken, errno.EUCLEAN)
    result = verify(filler)
    assert codes(result) == [[], ["UNREADABLE"], []] and broken in result.verdicts[1].reasons[0].message
    monkeypatch.undo()
    assert [verdict_of(filler, index) for index in range(3)] == ["ok", "failed", "ok"]


def test_the_catalogue_with_and_without_details(filler: Filler) -> None:
    (name,) = fill(filler, "ok", sealed=(golden(),))
    assert pin(filler, name, check=True).changed and pin(filler, name).changed and pin(filler, name, "noted").changed
    short, full = (module("backup_info", filler, details=details) for details in (False, True))
    (listed,), (described,) = short.backups, full.backups
    assert listed.pop("pairs") == [{"node": "dr1", "kind": "golden"}] and listed.items() < described.items()
    assert (listed.pin.who, described.notes[0].why, described.released) == ("j.doe", "audit", None)
    assert Path(described.path).is_file() and short.table == full.table and "j.doe  dr1: golden" in short.table[1]


def test_backups_that_are_read_at_once_get_the_same_verdicts_and_events(tmp_path: Path, monkeypatch) -> None:
    def verify_store(name: str) -> tuple[object, ...]:
        (tmp_path / name).mkdir()
        filler = Filler(tmp_path / name)
        filler.start = 1_800_000_000
        ids = fill(filler, *[""] * 7)
        (filler.backups / ids[1] / "data" / "backup.bin").write_bytes(b"9876543210")
        (filler.backups / ids[2] / "data" / "stray").write_bytes(b"")
        (filler.backups / ids[4] / "manifest.json").write_bytes(b"")
        (filler.backups / ids[5] / "data" / "backup.bin").unlink()
        result = verify(filler)
        recorded = [(event.subject, event.data) for event in store_of(filler).ledger.chain().events[len(ids) :]]
        return read(result), codes(result), [reason.code for reason in result.reasons], recorded

    one_by_one = verify_store("one")
    assert one_by_one[1] == [[], ["CORRUPT"], [], [], ["EMPTY"], ["MISSING_FILE"], []]

    second_has_ended = threading.Event()
    real = backup_verdict.Inspection.run

    def run(inspection: backup_verdict.Inspection) -> None:
        number = int(inspection.verdict.id[:8])
        assert number != 1 or second_has_ended.wait(60), "the second backup is read during the first"
        real(inspection)
        if number == 2:
            second_has_ended.set()

    monkeypatch.setattr(backup_verdict, "_LARGE_FILE", 0)
    monkeypatch.setattr(backup_verdict.Inspection, "run", run)
    monkeypatch.setattr(_verify, "READERS", 3)
    assert verify_store("threads") == one_by_one
