# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A lost manifest is rebuilt on request, if the data matches the digest in the event log."""

from __future__ import annotations

import json
import shutil
import syslog
from collections.abc import Callable
from pathlib import Path
from typing import Any

import module_run
import pytest
from delivery_place import DAY, HOUR, Place, archive

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import (
    format_utc_time,
    hash_json,
)

DAMAGE: dict[str, Callable[[Path], object]] = {
    "truncated": lambda path: path.write_bytes(path.read_bytes()[:-40]),
    "flipped": lambda path: path.write_bytes(path.read_bytes().replace(b"by_source", b"by_sourcd")),
    "deleted": Path.unlink,
}


@pytest.fixture
def place(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Place:
    """A store with a directory backup and a golden backup."""
    monkeypatch.setattr(syslog, "syslog", lambda _level, _line: None)
    place = Place(tmp_path, None)
    for node in (1, 2):
        place.put(f"b1/node{node}/dump.gz", archive(node), DAY + 60 * node)
    place.ship()
    before = place.ship(state="listed")["at_sources"]
    place.put("b2", archive(3), HOUR)
    joined, started = (format_utc_time(place.now - HOUR - earlier) for earlier in (600, 60))
    sealed = {"node": "dr1", "platform_id": "S1", "version": "5.4", "joined_at": joined, "member": True}
    assert not place.ship(snapshot_started=started, there_before=before, sealed_for=[sealed]).get("failed")
    return place


def list_manifests(place: Place) -> list[Path]:
    return [backup / "manifest.json" for backup in sorted(place.store.glob("*/backups/*"))]


def read_facts(place: Place) -> list[object]:
    entries = place.open_store().entries()
    return [(entry.id, entry.verdict, entry.content, entry.taken, entry.pairs) for entry in entries]


def plan_pruning(place: Place) -> list[object]:
    options = {"store": str(place.store), "keep": 1, "max_copies": 1}
    return module_run.run("backup_prune", options, check=True).result["plan"]


def rebuild(place: Place, *paths: Path) -> Any:
    return place.run("backup_verify", ids=[path.parent.name for path in paths])


def forge(path: Path, **changes: object) -> None:
    value = {**json.loads(path.read_bytes()), **changes}
    del value["checksum"]
    path.write_text(json.dumps({**value, "checksum": hash_json(value)}))


@pytest.mark.parametrize("damage", DAMAGE)
def test_rebuilt_backups_keep_their_times_and_their_nodes(place: Place, damage: str) -> None:
    place.run("backup_verify")
    facts = read_facts(place)
    pruning = plan_pruning(place)
    for path in list_manifests(place):
        DAMAGE[damage](path)
    reported = place.run("backup_verify")
    assert reported["failed"] and "backup_verify_ids=0000000" in json.dumps(reported)
    assert rebuild(place, *list_manifests(place))["changed"]
    assert read_facts(place) == facts
    assert len(list(place.store.glob("*/backups/*/manifest.json.damaged-*"))) == (0 if damage == "deleted" else 2)
    assert not rebuild(place, *list_manifests(place))["changed"]
    assert not place.run("backup_verify").get("failed")
    assert not place.ship().get("failed") and place.stored() == ["b1", "b2"]
    assert plan_pruning(place) == pruning


@pytest.mark.parametrize(
    "change",
    [lambda path: path.write_bytes(archive(9)), Path.unlink, lambda path: path.rename(path.with_name("other"))],
    ids=["changed", "missing", "renamed"],
)
def test_other_data_gets_no_manifest(place: Place, change: Callable[[Path], object]) -> None:
    path = list_manifests(place)[0]
    path.write_text("{")
    change(path.parent / "data/node1/dump.gz")
    assert "BAD_MANIFEST" in [reason["code"] for reason in rebuild(place, path)["reasons"]]
    assert path.read_text() == "{"


def test_a_directory_that_gained_a_note_keeps_its_date(place: Place) -> None:
    place.put("b1/note.txt", b"checked", HOUR // 2)
    place.ship()
    path = list_manifests(place)[-1]
    path.unlink()
    assert rebuild(place, path)["changed"]
    original, _golden, rebuilt = place.open_store().entries()
    assert rebuilt.taken == original.taken


def test_a_suspect_backup_stays_suspect(place: Place) -> None:
    place.put("b3", archive(4, 17_000), HOUR // 2)
    assert place.ship()["error_code"] == "SUSPECT"
    path = list_manifests(place)[-1]
    path.unlink()
    assert rebuild(place, path)["changed"]
    assert [why["code"] for why in place.run("backup_info")["backups"][-1]["suspect"]] == ["SHRUNK"]


def test_a_rebuilt_manifest_cannot_be_forged_and_the_original_can_be_put_back(place: Place) -> None:
    path = list_manifests(place)[0]
    original = path.read_bytes()
    path.unlink()
    rebuild(place, path)
    forge(path, accepted=[f"EARLIEST:{format_utc_time(place.now)}"])
    assert rebuild(place, path)["error_code"] == "TAMPERED"
    path.write_bytes(original)
    assert not place.run("backup_verify").get("failed")


def test_the_manifest_of_a_newer_release_is_left_alone(place: Place) -> None:
    path = list_manifests(place)[0]
    forge(path, schema=2)
    newer = path.read_bytes()
    assert rebuild(place, path)["failed"] and path.read_bytes() == newer


def test_check_mode_writes_no_manifest(place: Place) -> None:
    path = list_manifests(place)[0]
    path.unlink()
    options = {"store": str(place.store), "ids": [path.parent.name], "report_only": True}
    assert module_run.run("backup_verify", options, check=True).result["changed"] and not path.exists()


def test_a_rebuilt_backup_can_be_replicated(place: Place, tmp_path: Path) -> None:
    path = list_manifests(place)[1]
    path.unlink()
    rebuild(place, path)
    second = tmp_path / "second"
    second.mkdir()
    assert not module_run.run("backup_replicate", {"store": str(second), "other": {"path": str(place.store)}}).failed
    shutil.rmtree(place.store)
    assert [one["verdict"] for one in module_run.run("backup_verify", {"store": str(second)}).result["verdicts"]] == [
        "ok",
        "ok",
    ]
