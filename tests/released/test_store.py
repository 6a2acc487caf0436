# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""This version reads the same backups and events from the stores that releases wrote."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from module_run import run
from tarballs import unpack_tarball

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import format_utc_time
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.event_log import EventLog
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._drills.drill_files import read_drills
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store_info import read_store_info

#: id, start of the SHA-256 over all files, and how the backup is paired with each node
BACKUPS = [
    ("00000001-20261201T103100Z", "b375fd9f507fb043", {}),
    ("00000002-20261202T103100Z", "7ddaf1528c09c18f", {"oor-dsm1": "presumed"}),
]
EVENTS = "shipped observed_members joined shipped removed verified verified restored fenced accepted expanded"


def test_a_store_of_release_0_2_0_has_the_same_backups_and_events(tmp_path: Path) -> None:
    unpack_tarball(Path(__file__).parent / "stores" / "0.2.0.tar.gz", tmp_path)
    root = str(tmp_path / "dsm-store")
    backups = read_store_info(root, "", "")["backups"]
    assert [
        (one["id"], one["digest"][:16], {pair["node"]: pair["kind"] for pair in one["pairs"]}) for one in backups
    ] == BACKUPS
    assert all((one["state"], one["verdict"], one["reasons"]) == ("published", "ok", []) for one in backups)
    store = ClusterStore.require(root)
    assert " ".join(event.kind for event in store.ledger.require_intact().events) == EVENTS


@pytest.mark.parametrize("packed", sorted(Path(__file__).parent.rglob("*.tar.gz")), ids=lambda path: path.name)
def test_a_released_store_is_verified_and_pruned_without_loss(packed: Path, tmp_path: Path) -> None:
    unpack_tarball(packed, tmp_path)
    (identity,) = tmp_path.rglob("store.json")
    store, names = {"store": str(identity.parents[1])}, sorted(one.name for one in identity.parent.glob("backups/*"))
    suspects = int("suspect" in packed.name)
    read = run("backup_verify", {**store, "report_only": True}).result
    assert [one["id"] for one in read["verdicts"]] == names
    assert [reason["code"] for reason in read["reasons"]] == ["SUSPECT"] * suspects
    pruned = run("backup_prune", {**store, "keep": 1}).result
    assert pruned["removed"] == [] and pruned["verified"] == len(names) - suspects


def test_backups_of_a_release_have_the_times_of_their_data(tmp_path: Path) -> None:
    """The second was made by the schedule, and shipped later."""
    unpack_tarball(Path(__file__).parent / "stores" / "add5450.tar.gz", tmp_path)
    entries = ClusterStore.require(str(tmp_path / "dsm-store")).entries()
    times = [[format_utc_time(moment)[11:19] for moment in entry.taken] for entry in entries]
    assert times == [["11:29:24", "11:29:24"], ["12:10:00", "12:30:13"], ["12:49:01", "12:49:01"]]


#: Of release 4433f63: taken while dr1 was a member; scheduled, and restored on dr1 twice; taken after the failover
PREPARED, RESTORED, AFTER = "00000001-20261230T232418Z", "00000002-20261230T232421Z", "00000003-20261230T234953Z"


@pytest.fixture
def store_after_a_failover(tmp_path: Path) -> str:
    unpack_tarball(Path(__file__).parent / "stores" / "4433f63.tar.gz", tmp_path)
    return str(tmp_path / "dsm-store")


def test_a_store_of_release_4433f63_has_the_same_backups(store_after_a_failover: str) -> None:
    backups = read_store_info(store_after_a_failover, "", "")["backups"]
    assert [
        (one["id"], one["digest"][:16], {pair["node"]: pair["kind"] for pair in one["pairs"]}) for one in backups
    ] == [
        (PREPARED, "02cc8e4039aceafb", {"dr1": "golden"}),
        (RESTORED, "5a680aa420b6b97c", {"dr1": "proved"}),
        (AFTER, "731588cf77405224", {"dr1": "golden"}),
    ]
    assert all((one["state"], one["verdict"], one["reasons"]) == ("published", "ok", []) for one in backups)


def test_the_event_log_of_release_4433f63_tells_of_the_same_failover(store_after_a_failover: str) -> None:
    result = run("ledger", {"store": store_after_a_failover, "state": "verified"}).result
    assert len(result["events"]) == 27
    log = EventLog(result["folded"])
    former, recovery = log.generations
    assert former["fingerprint"].startswith("e5e4fa8a8cddd2f5") and former["fenced"]
    assert log.is_retired(former["fingerprint"])
    assert [member["name"] for member in former["members"]] == ["dc1-n1", "dc2-n1", "dc3-n1"]
    assert recovery["fingerprint"].startswith("0d298f7bb3f07769") and log.production == recovery["fingerprint"]
    assert (recovery["generation"], recovery["backup"], recovery["accepted_by"]) == (2, RESTORED, "Demo")
    assert [member["name"] for member in log.members()] == ["dr1", "spare1", "spare2"]
    assert [backup["fingerprint"] == log.production for backup in log.list_backups()] == [False, False, True]
    assert log.find_golden_backups("dr1") == {PREPARED, AFTER}
    assert log.find_backups_opened_since_join("dr1") == [RESTORED, RESTORED]
    assert [log.is_drill(proof["fingerprint"]) for proof in log.proofs] == [True, False]
    assert not log.guests and not log.open_recovery and not log.find_last_removal("dr1")["out"]


@pytest.fixture
def store_of_0_7_0(tmp_path: Path) -> str:
    """The store after a preparation, a rehearsal and a failover."""
    unpack_tarball(Path(__file__).parent / "stores" / "ec7b0daa.tar.gz", tmp_path)
    return str(tmp_path / "dsm-store")


def test_all_backups_of_release_0_7_0_verify(store_of_0_7_0: str) -> None:
    verified = run("backup_verify", {"store": store_of_0_7_0})
    assert not verified.failed, verified.text
    assert [one["verdict"] for one in verified.result["verdicts"]] == ["ok"] * 3
    backups = read_store_info(store_of_0_7_0, "", "")["backups"]
    assert [
        (one["id"], one["digest"][:16], {pair["node"]: pair["kind"] for pair in one["pairs"]}) for one in backups
    ] == [
        ("00000001-20270105T122847Z", "cb3b81fa9863b345", {"dr1": "golden"}),
        ("00000002-20270105T132851Z", "a8876a028213b424", {"dr1": "proved"}),
        ("00000003-20270105T135412Z", "734dd205c1837e2e", {"dr1": "golden"}),
    ]


def test_all_events_and_records_of_release_0_7_0_are_read(store_of_0_7_0: str) -> None:
    result = run("ledger", {"store": store_of_0_7_0, "state": "verified"}).result
    (log_file,) = Path(store_of_0_7_0).glob("*/ledger.jsonl")
    written = [json.loads(line) for line in log_file.read_text(encoding="utf-8").splitlines()]
    assert len(written) == 25
    assert [(one["kind"], one["data"]) for one in result["events"]] == [(one["kind"], one["data"]) for one in written]
    log = EventLog(result["folded"])
    former, recovery = log.generations
    assert former["fenced"] and log.is_retired(former["fingerprint"])
    assert (log.production, recovery["backup"]) == (recovery["fingerprint"], "00000002-20270105T132851Z")
    records = read_drills(ClusterStore.require(store_of_0_7_0))
    assert {one["id"]: one["result"] for one in records} == {
        "drill-20270105T135357Z": "passed",
        "recovery-20270105T135405Z": "passed",
    }


@pytest.mark.parametrize("packed", sorted(Path(__file__).parent.rglob("*.tar.gz")), ids=lambda path: path.name)
def test_a_released_store_has_the_same_backups_without_its_store_json(packed: Path, tmp_path: Path) -> None:
    unpack_tarball(packed, tmp_path)
    (identity,) = tmp_path.rglob("store.json")
    root = str(identity.parents[1])
    before = read_store_info(root, "", "")["backups"]
    identity.unlink()
    assert read_store_info(root, "", "")["backups"] == before
