# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A store keeps backups that only seem dispensable, and does not trust what is damaged or exchanged."""

from __future__ import annotations

import gzip
import json
import os
import syslog
import time
from pathlib import Path

import pytest
from many_backups import FINGERPRINT, MEMBERS, Filler, disk, fill, store_of
from module_run import run
from store_runs import module, pin, prune, unpublish

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Refused
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.ledger_signatures import draft_statement

DAY = 86400


@pytest.fixture
def filler(tmp_path: Path) -> Filler:
    return Filler(tmp_path / "store", 3)


@pytest.fixture
def empty_store(tmp_path: Path) -> Path:
    (tmp_path / "empty").mkdir()
    return tmp_path / "empty"


def list_stored(store: Path) -> list[str]:
    return sorted(path.parent.name for path in store.glob("*/backups/*/manifest.json"))


def replicate(filler: Filler, empty_store: Path) -> dict:
    return run("backup_replicate", {"store": str(empty_store), "other": {"path": str(filler.path.parent)}}).result


def test_pruning_keeps_the_newest_backup_that_was_proved(filler):
    older, proved, newest = fill(filler, "ok", "ok", "ok")
    for name in (older, proved):
        filler.event("proved", "dr1", {"backup": name}, time.time())
    result = prune(filler.close(), keep=1, max_copies=1)
    assert list_stored(filler.path.parent) == [proved, newest]
    assert '"PROVED"' in json.dumps(result)


def test_pruning_keeps_the_last_backup_from_before_the_clock_went_back(filler):
    _older, last, arrived = (filler.publish(sealed=(), when=time.time() - days * DAY) for days in (2, 1, 4))
    result = prune(filler.close(), keep=1, max_copies=1)
    assert list_stored(filler.path.parent) == [last, arrived]
    assert '"WRITTEN_LAST"' in json.dumps(result)


def test_a_pin_whose_end_is_no_time_is_refused(filler):
    (name,) = fill(filler, "ok")
    assert pin(filler, name, until="next year", fails=True).error_code == "BAD_TIME"


def test_a_backup_that_is_half_deleted_is_not_published(filler):
    unpublish(filler, *fill(filler, "ok"))
    (listed,) = module("backup_info", filler).backups
    assert (listed.state, [reason.code for reason in listed.reasons]) == ("removing", ["REMOVING"])


@pytest.mark.parametrize(("accepted", "suspicions"), [((), ["AUDIT_LOG"]), (("AUDIT_LOG",), [])])
def test_a_backup_of_the_audit_log_is_suspect_unless_it_was_asked_for(filler, accepted, suspicions):
    source = {"host": "landing", "path": "audit_1", "layout": "single", "key": "k", "hash": "none", "clock_skew": 0}
    fill(filler, "ok", source=source, accepted=accepted)
    (listed,) = module("backup_info", filler).backups
    assert [why.code for why in listed.suspect] == suspicions


def test_a_bloated_delivery_does_not_keep_a_good_one_out(tmp_path, empty_store, monkeypatch):
    def deliver(number: int, size: int) -> None:
        path = tmp_path / f"backup_{number}"
        path.write_bytes(gzip.compress(os.urandom(size), 0))
        os.utime(path, (time.time() - 600 + number,) * 2)

    monkeypatch.setattr(syslog, "syslog", lambda _level, _line: None)
    disk(monkeypatch, 500_000)
    cluster = {"fingerprint": FINGERPRINT, "members": list(MEMBERS)}
    sources = [{"path": f"{tmp_path}/backup_*"}]
    options = {"store": str(empty_store), "cluster": cluster, "sources": sources, "quiet": 0, "headroom": 0}
    deliver(1, 70_000)
    first = run("backup_ship", options)
    assert not first.failed, first.text
    deliver(2, 70_000)
    deliver(3, 1_000_000)
    refused = run("backup_ship", options)
    assert refused.failed and "dsm_accept=SUSPECT_NO_ROOM" in refused.text
    assert "far larger than previous backups" in refused.text
    assert len(list_stored(empty_store)) == 2


def test_neither_store_trusts_an_identity_that_was_edited(filler, empty_store):
    fill(filler, "ok")
    identity = filler.path / "store.json"
    identity.write_text(identity.read_text().replace("2026-01-01", "2026-01-02"))
    assert run("backup_info", {"store": str(filler.path.parent)}).result["clusters"][0]["generations"][0]["uid"] == ""
    assert replicate(filler, empty_store)["error_code"] == "OTHER_CHECKSUM"
    assert list_stored(empty_store) == []


def test_a_backup_that_has_failed_is_not_replicated(filler, empty_store):
    good, _failed = fill(filler, "ok", "failed")
    assert '"OTHER_FAILED"' in json.dumps(replicate(filler, empty_store))
    assert list_stored(empty_store) == [good]


def test_a_replication_that_leaves_backups_behind_fails(filler, empty_store):
    changed, unreadable, good = fill(filler, "ok", "ok", "ok")
    (filler.backups / changed / "data" / "backup.bin").write_bytes(b"other data")
    (filler.backups / unreadable / "manifest.json").write_text("{")
    assert replicate(filler, empty_store)["error_code"] == "REPLICATION_INCOMPLETE"
    assert list_stored(empty_store) == [good]


def test_an_event_log_that_was_exchanged_during_the_run_is_not_signed(filler):
    fill(filler, "ok")
    began = filler.head.as_dict()
    assert draft_statement(store_of(filler), began, [])[0]
    with pytest.raises(Refused) as refused:
        draft_statement(store_of(filler), {**began, "hash": "0" * 64}, [])
    assert refused.value.code == "LOG_EXCHANGED"


def test_a_report_that_is_missing_is_not_signed(filler, tmp_path):
    fill(filler, "ok")
    with pytest.raises(Refused) as refused:
        draft_statement(store_of(filler), None, [str(tmp_path / "report.html")])
    assert refused.value.code == "REPORT_MISSING"
