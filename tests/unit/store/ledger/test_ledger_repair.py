# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Module ledger repairs a damaged event log, reports the lost events, and can be killed at any step."""

from __future__ import annotations

import fcntl
import os
import shutil
import time
from pathlib import Path
from typing import Any

import pytest
from many_backups import CLUSTER, Filler, golden
from module_run import run
from store_runs import Killed

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import (
    encode_canonical_json,
    hash_json,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.ledger_repair import repair_event_log
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore
from ansible_collections.kmsops.fortanix_dsm.tests.unit.store.helpers import files


@pytest.fixture
def store(tmp_path: Path) -> Path:
    """Four verified backups. Each manifest has the number and hash of the event before it."""
    filler = Filler(tmp_path, 4)
    filler.event("joined", "dr1", {"joined_at": golden().joined_at}, time.time())
    for _number in range(4):
        head = filler.head
        filler.publish(ledger={"sequence": head.sequence, "hash": head.hash} if head else {}, sealed=(golden(),))
    filler.close()
    return tmp_path


def damage(store: Path) -> bytes:
    """Change a byte in line 3 of the event log, and replace line 7. Returns the damaged file."""
    path = store / CLUSTER / "ledger.jsonl"
    lines = path.read_bytes().splitlines(keepends=True)
    lines[2], lines[6] = lines[2].replace(b"fill", b"fell"), b"?\n"
    path.write_bytes(b"".join(lines))
    return path.read_bytes()


def module(store: Path, check: bool = False, **options: Any) -> dict[str, Any]:
    return run("ledger", {"store": str(store), "run_id": "on-call", **options}, check=check).result


def test_a_damaged_ledger_is_repaired_once_and_everything_goes_on(store: Path) -> None:
    damaged = damage(store)
    before = files(store)
    event = {"state": "appended", "kind": "removed", "subject": "dr1"}
    refused = module(store, **event)
    assert refused["error_code"] == "LEDGER_BROKEN"
    assert f"state=repaired store={store} cluster_id={CLUSTER}" in refused["remedy"]

    planned = module(store, check=True, state="repaired")
    assert planned["changed"] and files(store) == before
    done = module(store, state="repaired")
    assert done["changed"] and not done["problems"]
    for name in ("before", "after", "kept", "lost", "unverified", "gone", "damaged_file"):
        assert done[name] == planned[name], name
    assert [one["line"] for one in done["lost"]] == [3, 7] and done["kept"] == 7
    assert Path(done["damaged_file"]).read_bytes() == damaged
    assert Path(done["damaged_file"]).parent == store / CLUSTER and "damaged" in done["damaged_file"]

    after = files(store)
    again = module(store, state="repaired")
    assert not again["changed"] and again["lost"] == [] and again["damaged_file"] is None
    assert files(store) == after and again["events"] == done["events"]

    assert module(store, **event)["changed"]
    found = run("backup_verify", {"store": str(store)}).result
    assert found["reasons"] == [] and [one["verdict"] for one in found["verdicts"]] == ["ok"] * 4
    pruned = run("backup_prune", {"store": str(store), "keep": 1, "max_copies": 1}).result
    assert pruned["removed"] == [], "every one is golden for dr1, which is set aside"


def test_a_repair_that_was_killed_is_ended_by_the_next(store: Path) -> None:
    damaged = damage(store)
    path = store / CLUSTER / "ledger.jsonl"

    real = os.replace

    def replace(old: str, new: str) -> None:
        if new == str(path):
            raise Killed
        real(old, new)

    with pytest.MonkeyPatch.context() as patched, pytest.raises(Killed):
        patched.setattr(os, "replace", replace)
        module(store, state="repaired")
    assert path.read_bytes() == damaged and module(store, state="repaired")["changed"]
    assert module(store, state="verified")["problems"] == [] and not module(store, state="repaired")["changed"]
    (kept,) = path.parent.glob("ledger.jsonl.damaged-*")
    assert kept.read_bytes() == damaged


def test_what_waited_for_the_repair_is_recorded_in_the_new_file(store: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    damage(store)
    real, waited = fcntl.flock, []

    def flock(descriptor: int, operation: int) -> None:
        if not waited:
            # The damaged file is open but not locked yet, and another run repairs it.
            waited.append(descriptor)
            assert repair_event_log(ClusterStore.require(str(store)), "other", write=True)[1]
        real(descriptor, operation)

    monkeypatch.setattr(fcntl, "flock", flock)
    ClusterStore.require(str(store)).ledger.append(run_id="r", kind="removed", subject="dr1", data={})
    assert waited and ClusterStore.require(str(store)).ledger.require_intact().events[-1].kind == "removed"


@pytest.mark.parametrize("unknown", [{"kind": "merged"}, {"signed_by": "x"}])
def test_a_ledger_of_a_newer_release_is_not_repaired(store: Path, unknown: dict[str, str]) -> None:
    """A repair would delete events that only a newer release understands."""
    head = ClusterStore.require(str(store)).ledger.require_intact().head
    newer = {**head.as_dict(), "sequence": head.sequence + 1, "previous": head.hash, **unknown}
    del newer["hash"]
    with open(store / CLUSTER / "ledger.jsonl", "ab") as file:
        file.write(encode_canonical_json({**newer, "hash": hash_json(newer)}) + b"\n")
    before = files(store)
    refused = module(store, state="repaired")
    assert refused["error_code"] == "NEWER_RELEASE" and "Update the collection" in refused["remedy"]
    assert files(store) == before


def test_a_store_that_was_never_written_to_has_nothing_to_repair(store: Path) -> None:
    shutil.rmtree(store / CLUSTER / "backups")
    (store / CLUSTER / "ledger.jsonl").unlink()
    before = files(store)
    assert not module(store, state="repaired")["changed"] and files(store) == before


@pytest.mark.parametrize("loss", ["deleted", "started again", "rolled back"])
def test_the_repair_ends_a_rollback_for_which_there_is_no_copy(store: Path, loss: str) -> None:
    path = store / CLUSTER / "ledger.jsonl"
    first_lines = path.read_bytes().splitlines(keepends=True)[:3]
    path.unlink()
    if loss == "rolled back":
        path.write_bytes(b"".join(first_lines))
    elif loss == "started again":
        assert module(store, state="appended", kind="removed", subject="n9")["changed"]
    left = module(store)["events"]
    cluster = ClusterStore.require(str(store))
    (problem,) = cluster.lost_history(cluster.entries())
    assert problem.remedy.index("Restore") < problem.remedy.index(f"state=repaired store={store}")

    before = files(store)
    assert module(store, check=True, state="repaired")["changed"] and files(store) == before
    done = module(store, state="repaired")
    assert done["lost"] and len(done["unverified"]) == 4 and done["events"][: len(left)] == left
    assert not module(store, state="repaired")["changed"]

    found = run("backup_verify", {"store": str(store)}).result
    assert found["reasons"] == [] and [one["verdict"] for one in found["verdicts"]] == ["ok"] * 4
    pruned = run("backup_prune", {"store": str(store), "keep": 1, "max_copies": 1}).result
    assert not pruned.get("failed") and done["unverified"][-1] not in pruned["removed"]
