# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each check of a pruning run, without the module. They run for each mutant, so they must be fast."""

from __future__ import annotations

import contextlib
import errno
import os
import shutil
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any
from unittest import mock

import pytest
from many_backups import SNAPSHOT, Filler, disk, failing, fill, store_of
from store_runs import Result, unpublish

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import DsmError
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.filesystem.full_store import LEAST_FREE
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import UNCHECKED, Problem
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention import prune as pruning
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.expiry_hold import read_expiry_record
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.pins import LAST_BACKUP, Annotation
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.retention_policy import (
    RetentionPolicy,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore
from ansible_collections.kmsops.fortanix_dsm.tests.unit.store.helpers import files

HOUR, DAY = 3600, 86400
NOW = 1798761600  # 1 January 2027
UNCHANGED: dict[str, list[str]] = {"backups": [], "incoming": [], "unpublished": []}
SUSPECT = {"suspect": (Problem("SMALLER", "it is much smaller"),)}
ROOM = {"accept": ["STORE_FULL"], "max_copies": None}
HOLD = {"hold_large_expiry": True}
TRANSFER = "00000099-20260101T000000Z"


@pytest.fixture
def filler(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Filler:
    monkeypatch.setattr(time, "time", lambda: NOW)
    monkeypatch.setattr(os, "fsync", lambda _descriptor: None)
    return Filler(tmp_path, 8)


def prune(
    filler: Filler, accept: Sequence[str] = (), needed: Sequence[str] = (), write: bool = True, **options: Any
) -> Result:
    """Prune, by default down to one backup. The result also has the run, its number of plans and its failure codes."""
    limits = {name: options.pop(name) for name in RetentionPolicy._fields if name in options}
    policy = RetentionPolicy(**{"keep": 1, "max_copies": 1, **limits})
    plans = []

    def list_reasons_to_keep(*facts: Any) -> dict[str, list[Problem]]:
        plans.append(facts)
        assert len(plans) < 20, "the run is planning in a loop"
        return {name: [Problem("LAST_PAIR", "a node needs it")] for name in needed}

    run = pruning.PruneRun(store_of(filler), policy, list_reasons_to_keep, "the-run", write)
    result = run.run(accept, **options)
    assert all(failure.message and "None" not in failure.message and failure.ways for failure in run.failures)
    return Result(result, run=run, plans=len(plans), failures=[failure.code for failure in run.failures])


def add(filler: Filler, letters: str, verdict: str = "ok", size: int = 10, **facts: Any) -> str:
    """Publish a backup with a file for each letter. Backups with the same letters are identical."""
    return fill(filler, verdict, files=[(f"n/{letter}", letter.encode() * size) for letter in letters], **facts)[0]


def list_published(filler: Filler) -> list[str]:
    return sorted(path.parent.name for path in filler.backups.glob("*/manifest.json"))


def read_deletions(filler: Filler) -> list[Any]:
    return [event for event in store_of(filler).ledger.require_intact().events if event.kind == "pruned"]


def rot(filler: Filler, *names: str) -> None:
    """Change the data of backups, but not its size."""
    for name in names:
        file = next(path for path in (filler.backups / name / "data").rglob("*") if path.is_file())
        file.write_bytes(bytes(file.stat().st_size))


def annotate(filler: Filler, name: str, state: str, why: str = "audit") -> None:
    store_of(filler).annotate_backup(name, state, Annotation("j.doe", SNAPSHOT, why), write=True)


def record_verdict(filler: Filler, name: str, verdict: str) -> None:
    store = store_of(filler)
    store.ledger.append_all(
        "", [("verified", name, {"verdict": verdict, "digest": store.entry(name).record["digest"]})]
    )


def after_planning(monkeypatch: pytest.MonkeyPatch, act: Callable[[], object]) -> None:
    """Act once, just before the first deletion."""
    real, acts = ClusterStore.changing, [act]

    def changing(store: ClusterStore, name: str) -> Any:
        while acts:
            acts.pop()()
        return real(store, name)

    monkeypatch.setattr(ClusterStore, "changing", changing)


def make_work_directory(path: Path, age: float) -> Path:
    path.mkdir(parents=True)
    (path / "part").write_bytes(b"123")
    for touched in (path / "part", path):
        os.utime(touched, (NOW - age, NOW - age))
    return path


# -- deletion and its results ------------------------------------------------------------------------------------------


def test_check_mode_predicts_the_run_and_changes_nothing(filler: Filler) -> None:
    old, failed, new = fill(filler, "ok", "failed", "ok")
    before = files(filler.path)
    checked = prune(filler, write=False, **HOLD)
    assert files(filler.path) == before and checked.freed == 20
    done = prune(filler)
    for result in (checked, done):
        assert (result.removed, result.failures, result.cleared, result.notes) == ([failed, old], [], [], [])
        assert result.run.before == UNCHANGED | {"backups": [old, failed]}
        assert (result.verified, result.verified_after, result.accepted) == (2, 1, [])
        assert (result.run.unheld_for_room, result.run.postponed, result.run.expiry.held) == (0, [], ())
    assert os.listdir(filler.backups) == [new] and done.freed > checked.freed, "the manifests are freed too"


def test_each_deletion_is_recorded(filler: Filler) -> None:
    good, wreck, _new = fill(filler, "ok", "ok", "ok")
    digest = store_of(filler).require_manifest(good).digest
    annotate(filler, good, "pinned", LAST_BACKUP)
    annotate(filler, good, "unpinned")
    (filler.backups / wreck / "manifest.json").unlink()
    prune(filler, max_age=1.0)
    of_wreck, of_good = read_deletions(filler)
    assert (of_good.run_id, of_good.subject, of_wreck.subject) == ("the-run", good, wreck)
    facts = {"verdict": "ok", "digest": digest, "bytes": 10, "key": "key-1", "unpinned": True}
    assert of_good.data == {"codes": ["AGE", "COUNT"], **facts}
    assert of_wreck.data == {"codes": ["COUNT"], "verdict": "failed", "digest": "", "bytes": 0, "key": ""}


def test_a_backup_is_durably_unpublished_first_and_recorded_only_when_there_is_room(
    filler: Filler, monkeypatch: pytest.MonkeyPatch
) -> None:
    old, _new = fill(filler, "ok", "ok")
    flushed = []
    monkeypatch.setattr(pruning, "sync_directory", lambda path: flushed.append(sorted(os.listdir(path))))
    failing(monkeypatch, os, "open", "ledger.jsonl", errno.ENOSPC)
    assert prune(filler).failures == ["STORE_FULL"]
    assert flushed == [["data", "removed.json"]] and os.listdir(filler.backups / old) == ["removed.json"]


def test_the_plan_is_returned_as_data_and_as_a_table(filler: Filler) -> None:
    old, _second, new = fill(filler, "ok", "ok", "ok")
    result = prune(filler, write=False, max_copies=2, max_age=DAY)
    first = result.plan[0]
    assert [reason["code"] for reason in first.pop("reasons")] == ["COUNT"]
    assert first == {"id": old, "remove": True, "verdict": "ok", "bytes": 10, "age": HOUR}
    assert (result.verified_after, result.frozen, result.next_expiry) == (2, "", "2027-01-02T00:00:00Z")
    heading, going, _second, staying = (line.split() for line in result.table)
    assert heading == ["BACKUP", "BYTES", "VERIFIED", "WHY"]
    assert (going[:4], staying[:4]) == ([old, "10", "yes", "delete"], [new, "10", "yes", "keep"]) and going[4:]


@pytest.mark.parametrize(
    ("verdict", "facts", "require", "shown"),
    [
        ("ok", SUSPECT, [], "suspect"),
        ("failed", SUSPECT, ["config"], "failed"),
        ("ok", {}, ["config"], "unverified"),
    ],
)
def test_a_backup_that_does_not_count_is_not_shown_as_ok(
    filler: Filler, verdict: str, facts: dict[str, Any], require: list[str], shown: str
) -> None:
    fill(filler, verdict, **facts)
    result = prune(filler, require=require)
    assert (result.plan[0]["verdict"], result.plan[0]["age"], result.next_expiry) == (shown, None, None)


def test_duplicates_and_fragments_are_noted(filler: Filler) -> None:
    _whole, duplicate, fragment = (add(filler, letters) for letters in ("ab", "ab", "a"))
    assert [note.split()[0] for note in prune(filler, write=False).notes] == [duplicate, fragment]


# -- the event log and other jobs --------------------------------------------------------------------------------------


def test_lost_events_stop_the_run_unless_that_is_overridden(filler: Filler) -> None:
    old, _new = fill(filler, "ok", "ok", ledger={"sequence": 9, "hash": "f" * 64})
    with pytest.raises(DsmError) as refusal:
        prune(filler)
    assert refusal.value.code == "LEDGER_ROLLED_BACK" and refusal.value.message
    result = prune(filler, ["LEDGER_ROLLED_BACK"], **HOLD)
    assert result.removed == [old] and [reason["code"] for reason in result.accepted] == ["LEDGER_ROLLED_BACK"]


def test_the_store_is_locked_as_requested(filler: Filler, monkeypatch: pytest.MonkeyPatch) -> None:
    requests = []
    monkeypatch.setattr(pruning, "lock_in_turn", lambda _store, *how: contextlib.nullcontext(requests.append(how)))
    prune(filler)
    prune(filler, write=False, if_locked="queue")
    assert requests == [("prune", "refuse", True), ("prune", "queue", False)]


def test_only_a_scheduled_job_postpones_a_backup_that_is_being_read(
    filler: Filler, monkeypatch: pytest.MonkeyPatch
) -> None:
    first, read, stuck, _new = fill(filler, "ok", "ok", "ok", "ok")
    failing(monkeypatch, os, "rename", stuck, errno.EPERM)
    with store_of(filler).reading(read):
        job, manual = prune(filler, if_locked="queue"), prune(filler)
    assert (job.removed, job.run.postponed, job.failures) == ([first], [read], ["REMOVE_FAILED"])
    assert (manual.run.postponed, manual.failures) == ([], ["BEING_READ", "REMOVE_FAILED"])
    assert manual.run.failures[0].message.startswith(read) and manual.run.failures[1].message.startswith(stuck)


def test_a_backup_that_is_pinned_after_planning_stays(filler: Filler, monkeypatch: pytest.MonkeyPatch) -> None:
    pinned, old, new = fill(filler, "ok", "ok", "ok")
    after_planning(monkeypatch, lambda: annotate(filler, pinned, "pinned"))
    result = prune(filler)
    assert (result.removed, result.failures, list_published(filler)) == ([old], ["PINNED"], [pinned, new])
    assert "j.doe" in result.run.failures[0].message


def test_the_run_stops_if_a_backup_that_was_to_stay_fails(filler: Filler, monkeypatch: pytest.MonkeyPatch) -> None:
    stray = filler.backups / "00000000-20260101T000000Z"
    stray.touch()
    os.utime(stray, (1, 1))
    ids = fill(filler, "ok", "ok", "ok", "ok")
    after_planning(monkeypatch, lambda: record_verdict(filler, ids[-1], "failed"))
    result = prune(filler)
    assert (result.failures, list_published(filler)) == (["REMOVE_FAILED", "STAYING_FAILED"], ids)
    assert stray.exists() and ids[-1] in result.run.failures[1].message


def test_the_run_continues_if_a_backup_that_was_to_go_fails(filler: Filler, monkeypatch: pytest.MonkeyPatch) -> None:
    wreck, first, second, _new, _failed_before = fill(filler, "ok", "ok", "ok", "ok", "failed")
    (filler.backups / wreck / "manifest.json").write_bytes(b"")
    after_planning(monkeypatch, lambda: record_verdict(filler, second, "failed"))
    result = prune(filler)
    assert (result.removed, result.failures) == ([wreck, first, second], [])


def test_a_failed_backup_that_is_repaired_while_it_is_unpublished_stays(
    filler: Filler, monkeypatch: pytest.MonkeyPatch
) -> None:
    ids = fill(filler, "failed", "ok")
    monkeypatch.setattr(pruning, "sync_directory", lambda _path: record_verdict(filler, ids[0], "ok"))
    assert prune(filler).failures == ["NOT_FAILED"] and list_published(filler) == ids


def test_a_backup_without_a_manifest_stays_as_it_is_if_it_is_pinned_after_planning(
    filler: Filler, monkeypatch: pytest.MonkeyPatch
) -> None:
    wreck, _new = fill(filler, "ok", "ok")
    (filler.backups / wreck / "manifest.json").unlink()
    after_planning(monkeypatch, lambda: annotate(filler, wreck, "pinned"))
    assert prune(filler).failures == ["PINNED"] and (filler.backups / wreck / "data").exists()


def test_the_store_is_not_planned_again_without_news(filler: Filler) -> None:
    """Planning before each deletion would make a run's time quadratic."""
    ids = fill(filler, "ok", "ok", "ok")
    unreadable = filler.backups / ids[0] / "manifest.json"
    unreadable.unlink()
    unreadable.mkdir()
    result = prune(filler)
    assert (result.removed, result.plans) == (ids[:2], 1)


def test_a_backup_that_was_moved_away_and_back_is_planned_again(
    filler: Filler, monkeypatch: pytest.MonkeyPatch
) -> None:
    first, moved, _new = fill(filler, "ok", "ok", "ok")
    aside = filler.path / "aside"

    def move_back(path: str) -> None:
        if aside.exists():
            aside.rename(filler.backups / moved)
        shutil.rmtree(path)

    after_planning(monkeypatch, lambda: (annotate(filler, first, "noted"), (filler.backups / moved).rename(aside)))
    monkeypatch.setattr(pruning, "remove_tree", move_back)
    result = prune(filler)
    assert (result.removed, result.failures) == ([first, moved], [])


def test_a_backup_that_has_left_the_plan_is_kept_with_its_own_problem(
    filler: Filler, monkeypatch: pytest.MonkeyPatch
) -> None:
    old, _new = fill(filler, "ok", "ok")
    after_planning(monkeypatch, lambda: unpublish(filler, old))
    assert prune(filler).failures == ["REMOVING"] and (filler.backups / old / "data").exists()


@pytest.mark.parametrize(("number", "code"), [(errno.EPERM, "REMOVE_FAILED"), (errno.ENOSYS, "STORE_FILE_SYSTEM")])
def test_an_error_of_the_file_system_is_reported_for_each_backup(
    filler: Filler, monkeypatch: pytest.MonkeyPatch, number: int, code: str
) -> None:
    fill(filler, "ok", "ok", "ok")
    failing(monkeypatch, os, "rename", "manifest.json", number)
    result = prune(filler)
    message = result.run.failures[0].message
    assert result.failures == [code] * 2 and str(filler.path) in message
    assert f": {os.strerror(number)}" in message and "Errno" not in message


def test_a_full_store_is_reported_once(filler: Filler) -> None:
    run = prune(filler).run
    for error in (OSError("no number"), *(DsmError("it failed", code) for code in ("STORE_FULL", "STORE_FULL", "X"))):
        with run.guarded("a step"):
            raise error
    assert [failure.code for failure in run.failures] == ["REMOVE_FAILED", "STORE_FULL", "X"]
    assert "no number" in run.failures[0].message


# -- the backups that a run relies on ----------------------------------------------------------------------------------


@pytest.mark.parametrize("verdict", ["ok", ""])
def test_the_newest_backups_are_read_until_one_is_intact(
    filler: Filler, monkeypatch: pytest.MonkeyPatch, verdict: str
) -> None:
    expired, intact, rotten, truncated = fill(filler, "failed", verdict, verdict, verdict)
    rot(filler, rotten)
    (filler.backups / truncated / "data" / "backup.bin").write_bytes(b"")
    disk(monkeypatch, 30)
    reading = mock.Mock(wraps=pruning.check_files_against_manifest)
    monkeypatch.setattr(pruning, "check_files_against_manifest", reading)
    result = prune(filler, need=1, max_copies=None)
    assert [call.args[1].id for call in reading.call_args_list] == [rotten, intact], "a wrong size needs no reading"
    assert (result.removed, result.failures) == ([expired], ["WRONG_SIZE", "CORRUPT"])
    assert rotten in result.run.failures[1].message
    assert [(one["verdict"], one["reasons"][0]["code"]) for one in result.plan[2:]] == [("failed", "WRECK")] * 2
    assert intact in list_published(filler)


def test_the_newest_backup_is_read_even_if_it_is_pinned(filler: Filler) -> None:
    ids = fill(filler, "ok", "ok")
    annotate(filler, ids[1], "pinned")
    rot(filler, ids[1])
    assert prune(filler).failures == ["CORRUPT"] and list_published(filler) == ids


def test_a_backup_that_is_relied_on_again_is_not_checked_again(filler: Filler, monkeypatch: pytest.MonkeyPatch) -> None:
    _old, _good, unreadable, *rotten = fill(filler, "ok", "ok", "ok", "", "")
    rot(filler, *rotten)
    failing(monkeypatch, os, "lstat", f"{unreadable}/data/backup.bin", errno.EIO)
    assert [reason["code"] for reason in prune(filler).plan[2]["reasons"]] == ["UNREADABLE", "UNVERIFIED"]


def test_nothing_is_read_if_nothing_is_deleted(filler: Filler) -> None:
    rot(filler, *fill(filler, "ok"))
    assert not prune(filler).failures


def test_needed_backups_are_read_unless_they_have_failed(filler: Filler) -> None:
    _old, needed, failed, pinned, _new = fill(filler, "ok", "ok", "failed", "ok", "ok")
    annotate(filler, pinned, "pinned")
    rot(filler, needed, failed, pinned)
    (failure,) = prune(filler, needed=[needed, failed]).run.failures
    assert needed in failure.message


@pytest.mark.parametrize("letters", ["ab", "a"], ids=["duplicate", "fragment"])
@pytest.mark.parametrize(
    ("verdict", "is_pinned", "is_read"), [("ok", True, True), ("failed", True, False), ("ok", False, False)]
)
def test_a_backup_is_read_if_it_stays_in_place_of_another(
    filler: Filler, letters: str, verdict: str, is_pinned: bool, is_read: bool
) -> None:
    _other, whole, _new = add(filler, letters), add(filler, "ab", verdict), add(filler, "cd")
    if is_pinned:
        annotate(filler, whole, "pinned")
    rot(filler, whole)
    assert prune(filler).failures == (["CORRUPT"] if is_read else [])


def test_the_backup_of_a_day_is_read_before_the_rest_of_that_day_goes(filler: Filler) -> None:
    first, second, third, _new = fill(filler, "ok", "ok", "ok", "ok")
    rot(filler, first)
    result = prune(filler, keep_history={"daily": 1})
    assert (result.removed, result.failures) == ([third], ["CORRUPT"]) and second in list_published(filler)


def test_an_unreadable_backup_is_held_as_unverified(filler: Filler, monkeypatch: pytest.MonkeyPatch) -> None:
    old, _good, unreadable = fill(filler, "ok", "ok", "ok")
    failing(monkeypatch, os, "lstat", f"{unreadable}/data/backup.bin", errno.EIO)
    result = prune(filler)
    assert (result.removed, result.failures) == ([old], ["UNREADABLE"])
    assert (result.plan[-1]["verdict"], result.plan[-1]["reasons"][0]["code"]) == ("unverified", "UNREADABLE")


def test_a_second_plan_reads_and_reports_no_backup_again(filler: Filler, monkeypatch: pytest.MonkeyPatch) -> None:
    old, _good, rotten = fill(filler, "ok", "ok", "ok")
    rot(filler, rotten)

    def change_the_old_backup() -> None:
        annotate(filler, old, "noted")
        monkeypatch.delattr(pruning, "check_files_against_manifest")

    after_planning(monkeypatch, change_the_old_backup)
    result = prune(filler)
    assert (result.removed, result.failures) == ([old], ["CORRUPT"])


# -- interrupted work --------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("write", [True, False])
def test_an_interrupted_deletion_is_finished_or_undone(filler: Filler, write: bool) -> None:
    ids = without_data, recorded, complete = fill(filler, "ok", "ok", "ok")
    for name in ids:
        unpublish(filler, name)
    shutil.rmtree(filler.backups / without_data / "data")
    store_of(filler).ledger.append_all("", [("pruned", recorded, {"codes": ["AGE"]})])
    before = files(filler.path)
    result = prune(filler, write=write)
    assert result.run.before == UNCHANGED | {"backups": ids[:2], "unpublished": [complete]}
    assert result.cleared == ids[:2] and result.verified == 1 and result.notes[0].startswith(complete)
    if write:
        assert os.listdir(filler.backups) == list_published(filler) == [complete]
        assert [event.data["codes"] for event in read_deletions(filler)] == [["AGE"], ["UNFINISHED"]]
    else:
        assert files(filler.path) == before


def test_an_interrupted_deletion_of_unreadable_data_is_left_alone(
    filler: Filler, monkeypatch: pytest.MonkeyPatch
) -> None:
    (name,) = fill(filler, "ok")
    unpublish(filler, name)
    failing(monkeypatch, os, "lstat", "backup.bin", errno.EIO)
    result = prune(filler)
    assert result.failures == ["UNREADABLE"] and result.run.before == UNCHANGED
    assert result.run.failures[0].ways[0].command.playbook == "verify_backups"


@pytest.mark.parametrize("write", [True, False])
def test_abandoned_work_is_deleted_unless_it_may_be_the_only_good_copy(filler: Filler, write: bool) -> None:
    good, failed, wreck = fill(filler, "ok", "failed", "ok")
    (filler.backups / wreck / "manifest.json").unlink()
    abandoned = {
        f"{good}/bad": filler.backups / good / "bad",
        TRANSFER: filler.path / "incoming" / TRANSFER,
        f"repair/{good}": filler.path / "repair" / good,
        f"repair/{TRANSFER}": filler.path / "repair" / TRANSFER,
    }
    needed = [filler.path / "repair" / failed, filler.backups / wreck / "bad"]
    for path in (*abandoned.values(), *needed):
        make_work_directory(path, DAY + 1)
    recent = make_work_directory(filler.backups / failed / "bad", DAY)
    temporary = filler.path / ".manifest.json.abcd1234"
    temporary.touch()
    result = prune(filler, write=write, incoming_grace=DAY)
    assert result.cleared == result.run.before["incoming"] == list(abandoned) and result.freed == 12
    assert all(path.exists() != write for path in (*abandoned.values(), temporary))
    assert all(path.exists() for path in (*needed, recent))


def test_a_backup_that_has_no_replaced_data_has_nothing_to_clear(filler: Filler) -> None:
    (name,) = fill(filler, "ok")
    (filler.backups / name / "bad").touch()
    os.utime(filler.backups / name / "bad", (1, 1))
    result = prune(filler)
    assert not result.cleared and not result.failures


def test_an_interrupted_publication_is_finished_or_undone_before_planning(filler: Filler) -> None:
    unfinished, published = fill(filler, "ok", "ok")
    (filler.backups / unfinished / "manifest.json").unlink()
    make_work_directory(filler.path / "incoming" / unfinished, DAY)
    (filler.path / "incoming" / published).mkdir()
    assert [one["id"] for one in prune(filler).plan] == [published]
    assert (filler.path / "incoming" / unfinished / "data").exists()


def test_an_interrupted_publication_that_is_abandoned_is_not_deleted_twice(filler: Filler) -> None:
    unfinished, published = fill(filler, "ok", "ok")
    (filler.backups / unfinished / "manifest.json").unlink()
    make_work_directory(filler.path / "incoming" / unfinished, 0)
    result = prune(filler, incoming_grace=-(10**10))
    assert (result.cleared, result.failures, [one["id"] for one in result.plan]) == ([unfinished], [], [published])


def test_work_that_cannot_be_deleted_stops_nothing_else(filler: Filler, monkeypatch: pytest.MonkeyPatch) -> None:
    old, new = fill(filler, "ok", "ok")
    make_work_directory(filler.path / "incoming" / new, 8 * DAY)
    failing(monkeypatch, shutil, "rmtree", "/incoming/", errno.EPERM)
    result = prune(filler, needed=[old])
    assert [failure.message.partition(":")[0] for failure in result.run.failures] == ["incoming", new]


# -- space -------------------------------------------------------------------------------------------------------------


def test_good_backups_make_room_only_with_the_override(filler: Filler, monkeypatch: pytest.MonkeyPatch) -> None:
    old, _new = fill(filler, "ok", "ok")
    disk(monkeypatch, 20)
    refused = prune(filler, need=10, max_copies=None)
    assert (refused.removed, refused.failures, refused.accepted) == ([], ["STORE_FULL"], [])
    assert (refused.missing, refused.missing_inodes) == (10, 0)
    done = prune(filler, need=10, **ROOM)
    assert (done.removed, done.failures, done.accepted[0]["code"]) == ([old], [], "STORE_FULL")


@pytest.mark.parametrize(("write", "missing"), [(False, 7), (True, 10)])
def test_only_check_mode_adds_what_it_would_have_freed_to_the_free_space(
    filler: Filler, monkeypatch: pytest.MonkeyPatch, write: bool, missing: int
) -> None:
    make_work_directory(filler.path / "incoming" / TRANSFER, 8 * DAY)
    disk(monkeypatch, 0)
    assert prune(filler, write=write, need=10).missing == missing


@pytest.mark.parametrize(("skipped", "expected"), [((1, 1), (30, 2)), ((31, 3), (31, 3))])
def test_the_need_is_estimated_from_the_newest_backup_or_a_skipped_delivery(
    filler: Filler, skipped: tuple[int, int], expected: tuple[int, int]
) -> None:
    for letters in ("abcd", "efgh", "ij"):
        add(filler, letters)
    add(filler, "klmno", **SUSPECT)
    fill(filler, "", files=[("backup.bin.sha256", b"0" * 64)])
    (filler.backups / TRANSFER).mkdir()
    filler.event("no_room", "k", {"name": "x", "host": "h", "bytes": skipped[0], "files": skipped[1], "newer": []}, NOW)
    policy = prune(filler.close(), write=False, need=None, headroom=0.5).run.policy
    assert (policy.need, policy.need_files) == expected


@pytest.mark.parametrize(
    ("need", "lacking", "going"),
    [
        pytest.param(1, 20, 2, id="up to the minimum"),
        pytest.param(1, 0, 0, id="the minimum is free"),
        pytest.param(0, 20, 0, id="no backup is expected"),
        pytest.param(LEAST_FREE + 1, 10, 2, id="more than the minimum"),
        pytest.param(LEAST_FREE - 21, 31, 1, id="the minimum is out of reach"),
    ],
)
def test_small_backups_free_the_minimum_that_playbooks_need(
    filler: Filler, monkeypatch: pytest.MonkeyPatch, need: int, lacking: int, going: int
) -> None:
    ids = fill(filler, "ok", "ok", "ok", "ok")
    disk(monkeypatch, 40 + LEAST_FREE - lacking)
    result = prune(filler, write=False, need=need, **ROOM)
    assert (result.removed, result.failures) == (ids[:going], [])


@pytest.mark.parametrize(("verdict", "failures"), [("ok", ["STORE_FULL"]), ("failed", [])])
def test_only_failed_backups_free_the_minimum_without_the_override(
    filler: Filler, monkeypatch: pytest.MonkeyPatch, verdict: str, failures: list[str]
) -> None:
    old, _new = fill(filler, verdict, "ok")
    disk(monkeypatch, 20 + LEAST_FREE - 1)
    result = prune(filler, need=1, max_copies=None)
    assert (result.removed, result.failures) == ([] if failures else [old], failures)


# -- a large expiry ----------------------------------------------------------------------------------------------------


def fill_weeks(filler: Filler) -> list[str]:
    """Publish four weekly backups. The loss of the first three is a large expiry."""
    return [fill(filler, "ok", when=NOW - weeks * 7 * DAY)[0] for weeks in (3, 2, 1, 0)]


def test_a_large_expiry_is_held_as_far_as_there_is_room(filler: Filler, monkeypatch: pytest.MonkeyPatch) -> None:
    ids = fill_weeks(filler)
    disk(monkeypatch, 40)
    result = prune(filler, **HOLD)
    assert (result.removed, result.run.unheld_for_room, result.accepted) == (ids[:1], 1, [])
    assert read_expiry_record(store_of(filler))[1:] == (tuple(ids[1:3]), NOW + 30 * DAY)


def test_a_run_without_the_guard_neither_holds_nor_changes_the_record(filler: Filler) -> None:
    ids = fill_weeks(filler)
    hold = prune(filler, **HOLD).run.expiry
    assert prune(filler, max_copies=2).removed == ids[:2]
    assert read_expiry_record(store_of(filler)) == hold._replace(held=(ids[2],))


def test_a_record_that_cannot_be_written_fails_the_run_and_deletes_nothing(filler: Filler) -> None:
    fill_weeks(filler)
    (filler.path / "expiry.json").mkdir()
    result = prune(filler, **HOLD)
    assert len(result.failures) == 1 and not result.removed


def test_the_override_ends_a_hold_and_is_reported_only_if_there_was_one(filler: Filler) -> None:
    ids = fill_weeks(filler)
    result = prune(filler, ["LARGE_EXPIRY"], **HOLD)
    (reason,) = result.accepted
    assert (reason["code"], reason["risk"]) == ("LARGE_EXPIRY", UNCHECKED) and reason["message"] and reason["remedy"]
    assert result.removed == ids[:3] and not result.run.expiry.held
    assert not prune(filler, ["LARGE_EXPIRY"], **HOLD).accepted


def test_an_override_during_an_outage_applies_as_soon_as_backups_arrive_again(
    filler: Filler, monkeypatch: pytest.MonkeyPatch
) -> None:
    ids = fill_weeks(filler)
    by_age = {"max_copies": None, "max_age": 1.0, **HOLD}
    prune(filler, **by_age)
    monkeypatch.setattr(time, "time", lambda: NOW + 4 * DAY)
    result = prune(filler, ["LARGE_EXPIRY"], **by_age)
    assert not result.removed and result.run.expiry.held == tuple(ids[:2])
    fill(filler, "ok", when=time.time())
    assert prune(filler, **by_age).removed == ids[:3]
