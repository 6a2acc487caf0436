# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""How pruning reads a store, and each of its own reasons to keep a backup. The planner's reasons are left out."""

from __future__ import annotations

import errno
import hashlib
import os
import time
from pathlib import Path
from typing import Any

import pytest
from many_backups import CLUSTER, SEALED, SNAPSHOT, Filler, failing, fill, forge, golden, store_of
from store_runs import unpublish

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store import bundles
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.free_space import DiskSpace
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.pins import Annotation
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.prune import plan_pruning
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.retention_policy import (
    RetentionItem,
    RetentionPlan,
    RetentionPolicy,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore

HOUR, DAY = 3600, 86400
NOW = 1798761600  # 1 January 2027
NEW = "bb" * 32
OF_NEW_CLUSTER = {"fingerprint": NEW, "generation": 2}
SUSPECT = {"suspect": (Problem("SMALLER", "it is much smaller"),)}
UNDATED = {"accepted": ("CLOCK_SKEW",)}
SOURCE = {"host": "h", "path": "p", "layout": "single", "key": "k", "hash": "none", "clock_skew": None}


@pytest.fixture
def filler(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Filler:
    monkeypatch.setattr(time, "time", lambda: NOW)
    monkeypatch.setattr(os, "fsync", lambda _descriptor: None)
    return Filler(tmp_path, 12)


def add(filler: Filler, letters: str, verdict: str = "ok", **facts: Any) -> str:
    """Publish a backup with a file for each letter. Backups with the same letters are identical."""
    return fill(filler, verdict, files=[(f"n/{letter}", letter.encode() * 2) for letter in letters], **facts)[0]


def annotate(filler: Filler, name: str, state: str, until: str | None = None) -> None:
    store_of(filler).annotate_backup(name, state, Annotation("j.doe", SNAPSHOT, "audit", until), write=True)


def record(filler: Filler, kind: str, subject: str, **data: Any) -> None:
    filler.event(kind, subject, data, NOW)
    filler.close()


def record_production(filler: Filler, member: str = "n1") -> None:
    record(filler, "observed_members", CLUSTER, fingerprint=filler.fingerprint, members=[{"name": member}])


def recover(filler: Filler, backup: str = "elsewhere", *, is_accepted: bool = True) -> None:
    """Restore a new cluster from a backup."""
    record(filler, "restored", "dr1", fingerprint=NEW, backup=backup, drill=False)
    if is_accepted:
        record(filler, "accepted", "dr1", fingerprint=NEW)
    ClusterStore.open(str(filler.path.parent), NEW, uid="", members=(), run_id="", new_cluster=False, create=True)


def plan(filler: Filler, needed: Any = lambda *_facts: {}, **limits: Any) -> RetentionPlan:
    store = store_of(filler)
    made = plan_pruning(store, store.entries(), RetentionPolicy(**{"keep": 1, **limits}), needed, DiskSpace())
    assert all(reason.message for item in made.items for reason in (*item.holds, *item.needed))
    return made


def read_items(filler: Filler, **limits: Any) -> dict[str, RetentionItem]:
    return {item.id: item for item in plan(filler, **limits).items}


def list_needed(filler: Filler, **limits: Any) -> dict[str, str]:
    """Map each backup that is kept although it may have expired to the code of the reason."""
    return {item.id: reason.code for item in plan(filler, **limits).items for reason in item.needed}


def list_holds(filler: Filler) -> dict[str, list[str]]:
    return {item.id: [hold.code for hold in item.holds] for item in plan(filler).items if item.holds}


# -- the items ---------------------------------------------------------------------------------------------------------


def test_an_item_has_the_facts_of_its_backup(filler: Filler) -> None:
    first = add(filler, "ab", when=NOW - HOUR, source=SOURCE | {"clock_skew": 60}, structure="unknown")
    second = add(filler, "cd", "", when=NOW, source=SOURCE, **SUSPECT)
    items = read_items(filler)
    common = {"size": DiskSpace(4, 2), "holds": [], "cluster": filler.fingerprint}
    assert [item._replace(content="") for item in items.values()] == [
        RetentionItem(first, "ok", times=(NOW - HOUR - 60, NOW - HOUR), not_checked=True, **common),
        RetentionItem(second, "unverified", times=(NOW, NOW), suspect=True, **common),
    ]
    assert items[first].content != items[second].content


def test_strangers_and_unfinished_work_are_not_planned(filler: Filler) -> None:
    deleting, arriving, published = fill(filler, "ok", "ok", "ok")
    unpublish(filler, deleting)
    (filler.path / "incoming" / arriving).mkdir(parents=True)
    (filler.backups / "by-hand").mkdir()
    assert list(read_items(filler)) == [published]


def test_good_backups_make_no_room_by_default(filler: Filler) -> None:
    fill(filler, "ok", "ok")
    assert not plan(filler, need=1).going


def test_a_backup_is_complete_once_its_cluster_has_the_required_parts(filler: Filler) -> None:
    name = add(filler, "a")
    assert not read_items(filler, require=["config"])[name].complete
    checksum = hashlib.sha256(b"x").hexdigest()
    bundle = bundles.Bundle(CLUSTER, "config", name, filler.fingerprint, SNAPSHOT, "r", 1, checksum)
    bundles.write_bundle(store_of(filler), bundle, b"x")
    assert read_items(filler, require=["config"])[name].complete


def test_a_backup_without_a_manifest_is_dated_by_the_event_log(filler: Filler) -> None:
    name = add(filler, "ab", when=NOW - HOUR)
    (filler.backups / name / "manifest.json").unlink()
    assert read_items(filler)[name] == RetentionItem(name, "failed", DiskSpace(4, 2), (NOW - HOUR, NOW - HOUR), [])


@pytest.mark.parametrize(("of_directory", "of_file"), [(100, 200), (200, 100)])
def test_an_unrecorded_directory_is_dated_by_its_last_change(
    filler: Filler, monkeypatch: pytest.MonkeyPatch, of_directory: int, of_file: int
) -> None:
    wreck = filler.backups / "00000001-20260101T000000Z"
    wreck.mkdir()
    (wreck / "part").write_bytes(b"123")
    os.utime(wreck / "part", (of_file, of_file))
    os.utime(wreck, (of_directory, of_directory))
    assert read_items(filler)[wreck.name][2:4] == (DiskSpace(3, 1), (200, 200))
    failing(monkeypatch, os, "lstat", f"{wreck.name}/part", errno.EIO)
    assert read_items(filler)[wreck.name][2:4] == (DiskSpace(), (NOW, NOW))


def test_backups_that_cannot_be_judged_are_held(filler: Filler) -> None:
    newer, with_bad_notes = fill(filler, "ok", "ok")
    manifest = filler.backups / newer / "manifest.json"
    manifest.write_bytes(manifest.read_bytes().replace(b'"schema": 1', b'"schema": 2'))
    (filler.backups / with_bad_notes / "notes.json").write_bytes(b"{")
    assert list_holds(filler) == {newer: ["NEWER_SCHEMA"], with_bad_notes: ["NOTES_UNREADABLE"]}


def test_a_golden_or_proved_backup_is_held_for_a_dr_node_until_it_is_released(filler: Filler) -> None:
    gold, released = fill(filler, "ok", "ok", sealed=(golden(),))
    proved, _presumed = fill(filler, "ok", "ok", sealed=(SEALED,))
    record(filler, "proved", "dr1", backup=proved)
    annotate(filler, released, "released")
    assert list_holds(filler) == {gold: ["GOLDEN"], proved: ["GOLDEN"]}
    record_production(filler, member="dr1")
    assert not list_holds(filler)


def test_a_pin_holds_until_its_end(filler: Filler) -> None:
    ended, running = fill(filler, "ok", "ok")
    annotate(filler, ended, "pinned", until="2026-12-01T00:00:00Z")
    annotate(filler, running, "pinned", until="2027-02-01T00:00:00Z")
    assert list_holds(filler) == {running: ["PINNED"]}


# -- identical backups -------------------------------------------------------------------------------------------------


def test_identical_backups_end_with_the_copy_that_counts_and_share_the_first_ones_time(filler: Filler) -> None:
    first = add(filler, "a", "", when=NOW - HOUR, source=SOURCE | {"clock_skew": 60})
    other = add(filler, "b", when=NOW)
    best, failed, last = (add(filler, "a", verdict, when=NOW) for verdict in ("ok", "failed", "ok"))
    items = read_items(filler)
    assert list(items) == [failed, last, first, best, other]
    assert [item.copy_of for item in items.values()] == ["", best, best, "", ""]
    assert items[failed].content == "" != items[first].content == items[best].content
    assert items[best].times == (NOW - HOUR - 60, NOW - HOUR)


def test_the_copy_that_counts_is_not_suspect_and_preferably_pinned(filler: Filler) -> None:
    suspect, plain, pinned = add(filler, "a", **SUSPECT), add(filler, "a"), add(filler, "a")
    for name in (suspect, pinned):
        annotate(filler, name, "pinned")
    assert read_items(filler)[plain].copy_of == pinned
    assert list_holds(filler) == {suspect: ["PINNED"], pinned: ["PINNED"]}


@pytest.mark.parametrize("verdict", ["ok", ""])
def test_only_a_verified_copy_counts_and_inherits_the_pins_of_a_failed_one(filler: Filler, verdict: str) -> None:
    best, duplicate, failed = add(filler, "a", verdict), add(filler, "a", verdict), add(filler, "a", "failed")
    for name in (best, failed):
        annotate(filler, name, "pinned")
    assert list_holds(filler) == {best: ["PINNED"] * (2 if verdict else 1), failed: ["PINNED"]}
    assert read_items(filler)[duplicate].copy_of == (best if verdict else "")


def test_a_backup_that_production_delivers_again_ranks_as_productions(filler: Filler) -> None:
    record_production(filler)
    again, failed_again, old = add(filler, "a"), add(filler, "b"), add(filler, "c")
    failed = add(filler, "a", "failed")
    recover(filler)
    copy, failed_copy = add(filler, "a", **OF_NEW_CLUSTER), add(filler, "b", "failed", **OF_NEW_CLUSTER)
    stray = add(filler, "a")
    assert list(read_items(filler)) == [failed, failed_again, old, stray, copy, again, failed_copy]


# -- reasons to keep a backup ------------------------------------------------------------------------------------------


def test_the_planner_is_asked_about_backups_that_are_not_suspect(filler: Filler) -> None:
    trusted, _suspect = add(filler, "a"), add(filler, "b", **SUSPECT)

    def needed(entries: Any, state: Any, rotated_at: str) -> dict[str, list[Problem]]:
        assert rotated_at == SNAPSHOT and trusted in state.backups
        return {entry.id: [Problem("LAST_PAIR", "a node needs it")] for entry in entries}

    assert list_needed(filler, needed=needed, rotated_at=SNAPSHOT) == {trusted: "LAST_PAIR"}


@pytest.mark.parametrize(
    ("verdicts", "limits", "is_kept"),
    [
        (["ok"], {}, False),
        (["", "failed"], {}, True),
        (["ok"], {"keep": 2}, True),
        (["ok"], {"max_copies": 2}, True),
        (["ok", "ok"], {"max_copies": 2}, False),
    ],
)
def test_undated_backups_and_the_one_before_them_stay_until_enough_verified_backups_follow(
    filler: Filler, verdicts: list[str], limits: dict[str, int], is_kept: bool
) -> None:
    _older, before, _failed = fill(filler, "ok", "ok", "failed")
    first, released, last = fill(filler, "ok", "ok", "ok", **UNDATED)
    annotate(filler, released, "released")
    fill(filler, *verdicts)
    assert list_needed(filler, **limits) == dict.fromkeys([before, first, last] if is_kept else [], "NEWEST")


def test_an_undated_first_backup_has_none_before_it(filler: Filler) -> None:
    undated, _later = add(filler, "a", **UNDATED), add(filler, "b", "")
    assert list(list_needed(filler)) == [undated]


def test_a_backup_stays_as_long_as_a_later_fragment_of_it(filler: Filler) -> None:
    earlier_part, earlier_whole, whole, part = (add(filler, letters) for letters in ("a", "ab", "cd", "c"))
    add(filler, "ef")
    assert [item.part_of for item in plan(filler).items] == [earlier_whole, "", "", whole, ""]
    assert list_needed(filler) == {whole: "NEWEST"}
    for unfinished in (earlier_part, whole):
        (filler.path / "incoming" / unfinished).mkdir(parents=True)
    assert not list_needed(filler) and part in read_items(filler)


def test_a_forged_manifest_makes_no_fragment(filler: Filler) -> None:
    fill(filler, "ok", files=[("backup.bin", b"x"), ("more.bin", b"y")])
    forged = add(filler, "a")
    forge(filler, forged, b"x")
    assert not read_items(filler)[forged].part_of


@pytest.mark.parametrize(
    ("verdicts", "kept"), [(["ok", "ok", "ok"], 2), (["ok", "ok", ""], 1), (["", "", "failed"], 1)]
)
def test_the_last_backup_with_all_files_stays_until_it_is_released(
    filler: Filler, verdicts: list[str], kept: int
) -> None:
    ids = [add(filler, letters, verdict) for letters, verdict in zip(["ab", "cd", "ef"], verdicts, strict=True)]
    add(filler, "g")
    assert list_needed(filler) == {ids[kept]: "NEWEST"}
    annotate(filler, ids[kept], "released")
    assert not list_needed(filler)


def test_files_and_times_are_not_compared_with_a_replaced_cluster(filler: Filler) -> None:
    record_production(filler)
    add(filler, "ab", when=NOW - HOUR)
    restored = add(filler, "cd", when=NOW)
    recover(filler, restored)
    add(filler, "e", when=NOW - 2 * DAY, **OF_NEW_CLUSTER)
    assert not list_needed(filler)


def test_the_newest_backups_of_a_replaced_cluster_stay_until_they_are_released(filler: Filler) -> None:
    record_production(filler)
    *_older, verified, _unverified, newest, _failed = fill(filler, "ok", "ok", "ok", "", "", "failed")
    recover(filler)
    _stray, last_stray = fill(filler, "ok", "ok")
    fill(filler, "ok", **OF_NEW_CLUSTER)
    assert list_needed(filler) == dict.fromkeys([verified, newest, last_stray], "NEWEST")
    annotate(filler, newest, "released")
    assert newest not in list_needed(filler)


def test_a_restore_that_was_not_accepted_does_not_carry_on_a_backup(filler: Filler) -> None:
    record_production(filler)
    last = add(filler, "a")
    recover(filler)
    record(filler, "restored", "dr2", fingerprint="cc" * 32, backup=last, drill=False)
    assert list(list_needed(filler)) == [last]


def test_the_last_verified_backup_to_arrive_stays_although_its_files_are_older(filler: Filler) -> None:
    arrived = {"published_at": "2027-01-01T00:00:00Z"}
    add(filler, "a", when=NOW - HOUR, **arrived)
    last = add(filler, "b", when=NOW - 2 * HOUR, **arrived)
    add(filler, "b", when=NOW - 2 * HOUR, **arrived)
    add(filler, "c", "", when=NOW - 3 * HOUR, **arrived)
    assert list_needed(filler) == {last: "NEWEST"}


@pytest.mark.parametrize(("set_back", "is_kept"), [(DAY, False), (DAY + 1, True)])
def test_the_latest_backup_stays_if_the_clock_was_set_back_by_more_than_a_day(
    filler: Filler, set_back: int, is_kept: bool
) -> None:
    latest = add(filler, "a", when=NOW)
    add(filler, "b", when=NOW - set_back - 1)
    add(filler, "c", when=NOW - set_back)
    assert list_needed(filler) == ({latest: "WRITTEN_LAST"} if is_kept else {})


def test_a_good_copy_of_the_newest_proved_backup_stays(filler: Filler) -> None:
    older, failed, lost = add(filler, "a"), add(filler, "b", "failed"), add(filler, "c", "failed")
    oldest = add(filler, "d", when=NOW - DAY, published_at="2027-01-01T00:00:00Z")
    copy, _unproved = add(filler, "b", published_at="2027-01-01T00:00:00Z"), add(filler, "e", when=NOW)
    for name in (oldest, older, failed, lost):
        record(filler, "proved", "dr1", backup=name)
    assert list_needed(filler) == {copy: "PROVED"}
