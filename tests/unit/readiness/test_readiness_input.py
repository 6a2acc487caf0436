# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of readiness reports from the contents of a store, without querying any host."""

from __future__ import annotations

import hashlib
import json
import time
from pathlib import Path
from typing import Any
from unittest import mock

import pytest
from many_backups import Filler, golden
from module_run import run
from tarballs import unpack_tarball

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import (
    format_utc_time,
    parse_utc_time,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._drills import (
    drill_files,
    drill_record,
    recovery_kits,
    store_records,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore

RELEASED = Path(__file__).parents[2] / "released"


def filled(root: Path, name: str, prepared: bool) -> str:
    """Add a cluster with a backup to a store; if ``prepared``, also a DR node that stands by."""
    filler = Filler(root, 1, hashlib.sha256(name.encode()).hexdigest())
    filler.publish(sealed=(golden(),), snapshot_started=format_utc_time(filler.start))
    if prepared:
        filler.event("set_aside", "dr1", {"version": "5.4.2031"}, filler.start)
    return filler.close().cluster_id


def read_reports(root: Path, **options: Any) -> list[dict[str, Any]]:
    return list(run("report_readiness", {"store": str(root), **options}).result["reports"])


def test_all_clusters_of_a_store_the_worst_first(tmp_path: Path) -> None:
    good, bad = filled(tmp_path, "one", True), filled(tmp_path, "two", False)
    found = read_reports(tmp_path)
    assert [(one["cluster"]["id"], one["verdict"]) for one in found] == [(bad, "not_ready"), (good, "at_risk")]
    assert found[1]["recovery"]["node"] == "dr1" and found[1]["log"]["events"] == 3
    about = {"fingerprint": hashlib.sha256(b"two").hexdigest(), "version": "5.4.2031"}
    found = read_reports(tmp_path, production=about)
    (production,) = (one for one in found[0]["facts"] if one["code"] == "PRODUCTION")
    assert found[0]["cluster"]["id"] == bad and production["state"] == "good"
    assert len(read_reports(tmp_path, cluster_id=good, production=about)) == 1


def test_the_schedule_only_applies_to_the_cluster_that_was_queried_and_has_a_backup(tmp_path: Path) -> None:
    one, _two = filled(tmp_path, "one", True), filled(tmp_path, "two", True)
    Filler(tmp_path, 1, hashlib.sha256(b"empty").hexdigest()).close()
    for name, late in (("one", [one]), ("empty", [])):
        production = {"fingerprint": hashlib.sha256(name.encode()).hexdigest()}
        reports = read_reports(tmp_path, production=production, cron_schedule="* * * * *", grace=0)
        facts = [fact for report in reports for fact in report["facts"]]
        assert [fact["subject"] for fact in facts if fact["message"].startswith("backups are late")] == late


@pytest.mark.parametrize("schedule", ["", "0 0 1 1 *"])
def test_a_slow_clock_of_the_store_is_told_once_and_makes_no_backup_younger(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, schedule: str
) -> None:
    filled(tmp_path, "one", True)
    now = time.time()
    seen = {"production": {"version": "5.4.2031"}, "standby": [{"name": "dr1", "role": "dr"}]}
    (right,) = read_reports(tmp_path, **seen)
    monkeypatch.setattr(time, "time", lambda: now - 86400)
    for controller, loss in ((0.0, None), (now, pytest.approx(right["data_loss"]["seconds"], abs=60))):
        (found,) = read_reports(tmp_path, **seen, controller_time=controller, cron_schedule=schedule)
        assert [one["code"] for one in found["facts"]].count("CLOCK_SKEW") == 1
        assert found["data_loss"]["seconds"] == loss


def test_an_empty_store_is_told_from_one_with_other_clusters(tmp_path: Path) -> None:
    assert run("report_readiness", {"store": str(tmp_path)}).result["error_code"] == "STORE_EMPTY"


def test_the_store_of_an_earlier_release_has_an_answer_and_keeps_drills(tmp_path: Path) -> None:
    for archive in RELEASED.glob("store-*.tar.gz"):
        unpack_tarball(archive, tmp_path)
    (log,) = tmp_path.rglob("ledger.jsonl")
    (found,) = read_reports(log.parents[1])
    assert found["recovery"]["backup"] and found["verdict"] != "ready"
    store = ClusterStore.require(str(log.parents[1]))
    facts = {
        "cluster": {},
        "node": "dr1",
        "operator": "",
        "job": "",
        "versions": {},
        "nodes": [],
        "objects": None,
        "targets": (None, None),
    }
    drill_files.write_drill(
        store, drill_record.begin_record(drill_files.build_file_name("../a drill"), "rehearsal", 0.0, None, **facts)
    )
    (log.parent / "drills" / "unreadable.json").write_text("{")
    assert [one["id"] for one in drill_files.read_drills(store)] == ["a-drill"]


def test_a_recovery_kit_counts_with_its_checksum_and_by_the_day_in_its_name(tmp_path: Path) -> None:
    store = ClusterStore.require(str(tmp_path), cluster_id=filled(tmp_path, "one", True))
    before = read_reports(tmp_path)
    assert recovery_kits.inspect_newest_kit(store).built is None
    directory = Path(store.path) / "recovery-kits"
    directory.mkdir()
    assert recovery_kits.inspect_newest_kit(store).built == 0
    for name in ("2026-12-01-aa.tar.gz", "2026-11-01-bb.tar.gz", "2026-13-01-cc.tar.gz", "2026-12-02-dd.tar.gz"):
        (directory / f"recovery-kit-{name}").touch()
        if "dd" not in name:
            (directory / f"recovery-kit-{name}.sha256").touch()
    assert recovery_kits.inspect_newest_kit(store).built == parse_utc_time("2026-12-01T00:00:00Z")
    after = read_reports(tmp_path)
    assert after[0]["backups"] == before[0]["backups"]


@pytest.mark.parametrize(
    ("damaged", "content", "code"),
    [
        ("", b"", "RECOVERY_KIT"),
        ("new.tar.gz", b"", "CHECKSUM"),
        ("new.tar.gz", b"kiT", "CHECKSUM"),
        ("new.tar.gz.sha256", b"", "CHECKSUM"),
        ("old.tar.gz", b"", "RECOVERY_KIT"),
    ],
)
def test_the_newest_recovery_kit_must_match_its_checksum(
    tmp_path: Path, damaged: str, content: bytes, code: str
) -> None:
    directory = tmp_path / filled(tmp_path, "one", True) / "recovery-kits"
    directory.mkdir()
    for age, days in (("old", 9), ("new", 2)):
        archive = f"recovery-kit-{format_utc_time(time.time() - days * 86400)[:10]}-aa.tar.gz"
        checksum = f"{hashlib.sha256(b'kit').hexdigest()}  {archive}\n".encode()
        for ending, intact in (("", b"kit"), (".sha256", checksum)):
            (directory / f"{archive}{ending}").write_bytes(content if damaged == f"{age}.tar.gz{ending}" else intact)
    (report,) = read_reports(tmp_path)
    assert [fact["code"] for fact in report["facts"] if "recovery kit" in fact["message"]] == [code]


def test_a_read_only_store_is_noticed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    filled(tmp_path, "one", True)
    monkeypatch.setattr("os.access", lambda _path, _mode: False)
    (report,) = read_reports(tmp_path)
    assert report["facts"][0]["code"] == "STORE_UNWRITABLE" and str(tmp_path) in report["facts"][0]["message"]


@pytest.mark.parametrize("check", [False, True])
def test_the_store_writes_the_files_of_the_report(tmp_path: Path, check: bool) -> None:
    filled(tmp_path / "store", "one", True)
    output, metrics = tmp_path / "readiness.json", tmp_path / "readiness.prom"
    options = {"store": str(tmp_path / "store"), "output": str(output), "metrics": str(metrics)}
    result = run("report_readiness", options, check=check).result
    assert "records" not in result and output.exists() == metrics.exists() == (not check)
    assert check or json.loads(output.read_text()) == result["report"]


def test_a_record_that_cannot_be_assessed_fails_without_a_traceback(tmp_path: Path) -> None:
    store = ClusterStore.require(str(tmp_path), cluster_id=filled(tmp_path, "one", True))
    unchecked = drill_files.StoredDrills([{"result": "passed"}], [])
    with mock.patch.object(store_records, "read_drill_directory", return_value=unchecked):
        assert run("report_readiness", {"store": store.root}).result["error_code"] == "INTERNAL"
