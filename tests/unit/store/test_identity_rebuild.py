# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A damaged or missing ``store.json`` is rebuilt, and clusters on one host do not disturb each other."""

from __future__ import annotations

import errno
import os
import shlex
from pathlib import Path

import pytest
from many_backups import FINGERPRINT, Filler, failing, fill, store_of
from module_run import run
from store_runs import gauges, module, prune, verify

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import read_ways
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship.account import account_owner, account_plan
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.identity_rebuild import RebuiltIdentity
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common import host_access

SECOND, THIRD, STRANGER = "2" * 64, "3" * 64, "e" * 64


@pytest.fixture
def filler(tmp_path: Path) -> Filler:
    return Filler(tmp_path / "store", 9)


def recover(filler: Filler, fingerprint: str) -> int:
    """Record a failover, and return the new generation's number."""
    data = {"fingerprint": fingerprint, "backup": filler.ids[-1], "drill": False}
    module("ledger", filler, state="appended", kind="restored", subject="dr1", data=data)
    root = str(filler.path.parent)
    store = ClusterStore.open(root, fingerprint, uid="", members=(), run_id="", new_cluster=False, create=True)
    return len(store.identity.generations)


def list_states(filler: Filler) -> list[tuple[str, str]]:
    return [(entry.state, entry.verdict) for entry in store_of(filler).entries()]


def read_files(filler: Filler) -> dict[Path, bytes]:
    return {path: path.read_bytes() for path in filler.path.rglob("*") if path.is_file()}


@pytest.mark.parametrize("content", [b"", b"{}", b"\xff{", None])
def test_reading_changes_nothing_and_a_writer_keeps_the_damaged_file(filler: Filler, content: bytes | None) -> None:
    fill(filler, "ok", "ok")
    fill(filler, "ok", fingerprint=SECOND, generation=recover(filler, SECOND))
    plan = prune(filler, keep=1, check=True).plan
    path = filler.path / "store.json"
    path.unlink()
    if content is not None:
        path.write_bytes(content)
    before = read_files(filler)
    assert list_states(filler) == [("published", "ok")] * 3
    assert [one.remove for one in prune(filler, keep=1, check=True).plan] == [one.remove for one in plan]
    assert module("ledger", filler).known and module("ledger", filler, state="repaired", check=True).changed
    assert read_files(filler) == before

    prune(filler, keep=9)
    assert not isinstance(store_of(filler).identity, RebuiltIdentity)
    assert list_states(filler) == [("published", "ok")] * 3
    kept = [copy.read_bytes() for copy in filler.path.glob("store.json.damaged-*")]
    assert kept == ([] if content is None else [content])


@pytest.mark.parametrize("number", [errno.ENOSPC, errno.EROFS])
def test_a_failure_to_replace_the_file_stops_nothing(filler: Filler, monkeypatch, number: int) -> None:
    fill(filler, "ok")
    (filler.path / "store.json").write_text("{")
    failing(monkeypatch, os, "open", ".store.json", number)
    prune(filler, keep=1)
    assert (filler.path / "store.json").read_text() == "{"


def test_a_generation_without_backups_is_unknown_and_later_ones_keep_their_numbers(filler: Filler, tmp_path) -> None:
    fill(filler, "ok")
    recover(filler, SECOND)
    fill(filler, "ok", fingerprint=THIRD, generation=recover(filler, THIRD))
    replication = {"store": str(tmp_path / "second"), "other": {"path": str(filler.path.parent)}}
    os.mkdir(replication["store"])
    assert not run("backup_replicate", replication).failed
    (filler.path / "store.json").unlink()
    assert [one.is_unknown for one in store_of(filler).identity.generations] == [False, True, False]

    log = filler.path / "ledger.jsonl"
    log.write_bytes(b"?" + log.read_bytes())
    folded = module("ledger", filler, state="repaired").folded
    assert folded.production_fingerprint == THIRD
    assert {one.fingerprint for one in folded.generations} <= {FINGERPRINT, SECOND, THIRD}
    verify(filler)
    assert not run("backup_replicate", replication).failed


def test_a_backup_of_an_unrecorded_cluster_is_neither_adopted_nor_pruned(filler: Filler) -> None:
    fill(filler, "ok", "ok")
    name = filler.publish(fingerprint=STRANGER, generation=2)
    filler.lines.clear()
    (filler.path / "store.json").write_text("")
    before = read_files(filler)
    for refused in (module("ledger", filler, state="repaired", fails=True), prune(filler, keep=1, fails=True)):
        assert refused.error_code == "STORE_UNREADABLE" and name in refused.msg and "store.json" in refused.msg
    assert read_files(filler) == before
    (filler.backups / name).rename(filler.path.parent / "elsewhere")
    assert list_states(filler) == [("published", "ok")] * 2


def test_if_the_event_log_is_lost_too_the_printed_command_rebuilds_the_file(filler: Filler) -> None:
    fill(filler, "ok")
    fill(filler, "ok", fingerprint=SECOND, generation=recover(filler, SECOND))
    for name in ("store.json", "ledger.jsonl"):
        (filler.path / name).unlink()
    problem = host_access.diagnose_unread_store(module("ledger", filler, fails=True))
    assert problem and str(filler.path / "store.json") in problem.message
    (way,) = (way for way in problem.ways if way.command)
    assert way.is_override
    options = dict(pair.split("=") for pair in shlex.split(way.command.ad_hoc)[-1].split())
    assert run("ledger", options).result["changed"]
    assert list_states(filler) == [("published", "unverified")] * 2


def test_a_run_does_not_depend_on_the_files_of_another_cluster(filler: Filler, tmp_path: Path) -> None:
    other = Filler(filler.path.parent, 9, STRANGER)
    fill(filler, "ok")
    fill(other, "ok")
    recover_options = {"fingerprint": SECOND, "backup": filler.ids[0], "drill": False}
    own = {"cluster_id": filler.cluster_id}
    module("ledger", filler, state="appended", kind="restored", subject="dr1", data=recover_options, **own)
    newer = (other.path / "store.json").read_text().replace('"schema": 1', '"schema": 2')
    (other.path / "store.json").write_text(newer.replace('"schema":1', '"schema":2'))
    assert module("ledger", filler, cluster_id=other.cluster_id, fails=True).error_code == "STORE_NEWER_SCHEMA"
    for chosen in (own, {"fingerprint": FINGERPRINT}, {"fingerprint": SECOND}):
        assert module("ledger", filler, **chosen).cluster_id == filler.cluster_id
    (tmp_path / "second").mkdir()
    replication = {"store": str(tmp_path / "second"), "other": {"path": str(filler.path.parent)}, **own}
    assert not run("backup_replicate", replication).failed


@pytest.mark.parametrize("options", [{}, {"cluster_id": "0" * 16, "catalogue": True}])
def test_an_ambiguous_store_or_a_wrong_id_is_not_an_empty_store(filler: Filler, options: dict) -> None:
    fill(filler, "ok")
    fill(Filler(filler.path.parent, 9, STRANGER), "ok")
    refused = module("ledger", filler, fails=True, **options)
    assert refused.error_code == "UNKNOWN_CLUSTER" and filler.cluster_id in refused.msg
    assert "dsm_cluster_id" in read_ways(refused)[0].text


def test_a_second_cluster_is_sent_to_its_own_directory_where_it_has_its_own_metrics(filler, tmp_path) -> None:
    fill(filler, "ok")
    refused = module("ledger", filler, fails=True, fingerprint=STRANGER, state="appended", kind="joined", subject="dr1")
    assert refused.error_code == "ANOTHER_CLUSTER" and "dsm_store_path" in read_ways(refused)[0].text
    other = Filler(tmp_path / "store-b", 9, STRANGER)
    fill(other, "ok", "ok")
    files = {filler: tmp_path / "dsm.prom", other: tmp_path / "dsm-b.prom"}
    for cluster, path in files.items():
        verify(cluster, metrics=str(path))
    for cluster, path in files.items():
        assert f'cluster="{cluster.cluster_id}"' in path.read_text() and gauges(path)["last_success_bytes"]


def test_a_cluster_with_its_own_directory_does_not_get_the_account_of_another(filler: Filler, tmp_path: Path) -> None:
    def claim(cluster: Filler) -> account_owner.Claim:
        given = {"fingerprint": cluster.fingerprint, "service_name": "dsm.example.test", "id": ""}
        return account_plan._read_claim({"cluster": given, "store_path": str(cluster.path.parent)})

    other = Filler(tmp_path / "store-b", 9, STRANGER)
    owner = claim(filler).cluster
    assert account_owner.check_owner("dsmbackup", owner, claim(filler)) == []
    (problem,) = account_owner.check_owner("dsmbackup", owner, claim(other))
    assert problem.code == "DROP_USER_TAKEN" and problem.is_hard
