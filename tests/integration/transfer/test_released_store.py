# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores of released versions work with every module that uses a store."""

from __future__ import annotations

from pathlib import Path

import pytest
from tarballs import unpack_tarball

from ansible_collections.kmsops.fortanix_dsm.tests.integration.transfer.helpers import Sshd, run_module, tree

#: Each has four backups: the first golden for oor-dsm1, the second pinned, the last one with a part per node.
STORES = sorted((Path(__file__).resolve().parents[2] / "released").glob("store-*.tar.gz"))
GOLDEN, PINNED, PLAIN, PER_NODE = (f"0000000{n}-202611{n + 19}T103100Z" for n in (1, 2, 3, 4))


@pytest.fixture(params=STORES, ids=lambda path: path.stem)
def store(request: pytest.FixtureRequest, tmp_path: Path) -> Path:
    unpack_tarball(request.param, tmp_path)
    return tmp_path / "dsm-store"


def test_a_store_of_a_released_version_is_read_verified_followed_staged_and_pruned(
    store: Path, server: Sshd, tmp_path: Path
) -> None:
    told = run_module("backup_info", {"store": str(store)})
    backups = {one["id"]: one for one in told.backups}
    assert [(name, one["verdict"], one["reasons"]) for name, one in backups.items()] == [
        (name, "ok", []) for name in (GOLDEN, PINNED, PLAIN, PER_NODE)
    ]
    assert backups[GOLDEN]["pairs"] == [{"node": "oor-dsm1", "kind": "golden", "reasons": []}]
    assert backups[PINNED]["pin"]["who"] == "on-call"
    book = run_module("ledger", {"store": str(store), "state": "verified"})
    assert len(book.events) == 13 and book.folded["removed"].keys() == {"oor-dsm1"}

    checked = run_module("backup_verify", {"store": str(store)})
    assert [one["verdict"] for one in checked.verdicts] == ["ok"] * 4 and checked.reasons == []

    second = tmp_path / "second"
    second.mkdir()
    other = {"store": str(second), "other": server.login(path=str(store), name="first")}
    assert [one["published"] for one in run_module("backup_replicate", other).backups] == [True] * 4
    assert not run_module("backup_replicate", other).changed

    cluster_id = told.clusters[0]["cluster_id"]
    push = {"state": "staged", "store": str(store), "cluster_id": cluster_id, "push": server.login(path=str(tmp_path))}
    for name, files in ((GOLDEN, 1), (PER_NODE, 3)):
        assert run_module("backup_ship", {**push, "id": name}).staged["id"] == name
        landed = tree(tmp_path / name / "data")
        assert len(landed) == files and landed == tree(store / cluster_id / "backups" / name / "data")

    pruned = run_module("backup_prune", {"store": str(store), "keep": 1, "max_copies": 1, "need": 0})
    assert pruned.removed == [PLAIN], "the others are golden, pinned and the newest"
