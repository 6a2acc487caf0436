# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""This version reads the same backups and events from the stores that releases wrote."""

from __future__ import annotations

import tarfile
from pathlib import Path

import pytest
from module_run import run

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.documents import utc_text
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.info import info
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore

#: id, start of the SHA-256 over all files, and how the backup is paired with each node
BACKUPS = [
    ("00000001-20261201T103100Z", "b375fd9f507fb043", {}),
    ("00000002-20261202T103100Z", "7ddaf1528c09c18f", {"oor-dsm1": "presumed"}),
]
EVENTS = "shipped observed_members joined shipped removed verified verified restored fenced accepted expanded"


def test_a_store_of_release_0_2_0_has_the_same_backups_and_events(tmp_path: Path) -> None:
    with tarfile.open(Path(__file__).parent / "stores" / "0.2.0.tar.gz") as archive:
        archive.extractall(tmp_path, filter="data")
    root = str(tmp_path / "dsm-store")
    backups = info(root, "", "")["backups"]
    assert [
        (one["id"], one["digest"][:16], {pair["node"]: pair["kind"] for pair in one["pairs"]}) for one in backups
    ] == BACKUPS
    assert all((one["state"], one["verdict"], one["reasons"]) == ("published", "ok", []) for one in backups)
    store = ClusterStore.require(root)
    assert " ".join(event.kind for event in store.ledger.trusted().events) == EVENTS


@pytest.mark.parametrize("packed", sorted(Path(__file__).parent.rglob("*.tar.gz")), ids=lambda path: path.name)
def test_a_released_store_is_verified_and_pruned_without_loss(packed: Path, tmp_path: Path) -> None:
    with tarfile.open(packed) as archive:
        archive.extractall(tmp_path, filter="data")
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
    with tarfile.open(Path(__file__).parent / "stores" / "add5450.tar.gz") as archive:
        archive.extractall(tmp_path, filter="data")
    entries = ClusterStore.require(str(tmp_path / "dsm-store")).entries()
    times = [[utc_text(moment)[11:19] for moment in entry.taken] for entry in entries]
    assert times == [["11:29:24", "11:29:24"], ["12:10:00", "12:30:13"], ["12:49:01", "12:49:01"]]
