# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checkpoint is only a cache: whatever happens to it or to the event log, the answers are those of the log."""

from __future__ import annotations

import errno
import json
import os
import random
import zipfile
from pathlib import Path
from typing import Any
from unittest import mock

import pytest
from many_backups import FINGERPRINT, Filler, failing, fill, store_of
from module_run import run
from whole_log import parse_event_log

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import DsmError
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import hash_json
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger import (
    checkpoint,
    events,
    ledger_file,
    log_lines,
    past_backups,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.ledger_file import LedgerFile
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.ledger_repair import repair_event_log

IDS = [f"0000000{number}-20261122T005300Z" for number in range(1, 6)]


@pytest.fixture(autouse=True)
def _small_checkpoints(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(ledger_file, "CHECKPOINT_DISTANCE", 2000)
    monkeypatch.setattr(checkpoint, "PAGES", 4)
    monkeypatch.setattr(past_backups, "PAGES", 4)
    monkeypatch.setattr(os, "fsync", lambda _descriptor: None)


@pytest.fixture
def filler(tmp_path: Path) -> Filler:
    """A store whose eight events have a checkpoint."""
    filler = Filler(tmp_path, 4)
    fill(filler, "ok", "ok", "ok", "ok")
    store_of(filler).ledger.audit_checkpoint(write=True)
    return filler


def call(module: str, filler: Filler, check: bool = False, **options: Any) -> dict[str, Any]:
    answer = run(module, {"store": str(filler.path.parent), **options}, check=check)
    assert not answer.failed, answer.text
    return answer.result


def invent_record(dice: random.Random) -> events.Record:
    kind = dice.choice([*events.KINDS, *["shipped", "verified", "pruned"] * 4])
    backup, node = dice.choice(IDS), dice.choice(["dr1", "dr2"])
    data = {"fingerprint": dice.choice([FINGERPRINT, "b" * 64]), "backup": backup, "drill": dice.random() < 0.5}
    data.update(members=[{"name": node}], by="Ada", digest=dice.choice("xyz"), key=dice.choice("klm"))
    data.update(verdict=dice.choice(["ok", "ok", "failed"]), source={"host": node, "path": f"/{backup}"})
    if dice.random() < 0.3:
        data.update(partial=True, slice=dice.randrange(2), slices=2, turns=2, suspect=["SHRUNK"], called_off=True)
    if kind == "verified" and dice.random() < 0.3:
        return kind, "backups", {"verdict": "ok", "read": [[IDS[0], backup]]}
    return kind, backup if kind in ("shipped", "verified", "pruned", "cleared") else node, data


def list_answers(log: LedgerFile) -> list[object]:
    """All that a reading knows, with its types, and without the code that saves it."""
    chain = log.chain()
    state = chain.summary.state
    pages = [state.past.read_page(number) for number in range(past_backups.PAGES)]
    known = [{**vars(chain.summary), "state": None}, {**vars(state), "past": None}, pages]
    return [chain.head, chain.problems, chain.torn, *known, json.dumps(state.as_dict(with_pruned=True))]


def replace_file(path: Path, content: bytes) -> None:
    path.with_name("new").write_bytes(content)
    path.with_name("new").replace(path)


def flip_a_bit(path: Path, dice: random.Random) -> None:
    if content := bytearray(path.read_bytes() if path.exists() else b""):
        content[dice.randrange(len(content))] ^= 1
        replace_file(path, content)


@pytest.mark.parametrize("seed", range(6))
def test_the_answers_are_the_same_with_and_without_a_checkpoint(filler: Filler, seed: int) -> None:
    dice = random.Random(seed)
    path, cache = filler.path / "ledger.jsonl", filler.path / "ledger.checkpoint"
    writers = [LedgerFile(str(path)), LedgerFile(str(path))]
    logs, caches = [path.read_bytes()], [cache.read_bytes()]

    def append() -> None:
        writer, records = dice.choice(writers), [invent_record(dice) for _number in range(4)]
        before = path.read_bytes()
        if parse_event_log(before).problems:
            with pytest.raises(DsmError, match="is damaged"):
                writer.append_all("run", records)
            assert path.read_bytes() == before
            repair_event_log(store_of(filler), "repair", write=True)
        writer.append_all("run", records)

    mishaps = [
        lambda: replace_file(path, path.read_bytes() + b'{"data":{"torn'),
        lambda: flip_a_bit(path, dice),
        lambda: flip_a_bit(cache, dice),
        lambda: replace_file(path, dice.choice(logs)),
        lambda: replace_file(cache, dice.choice(caches)),
        lambda: replace_file(cache, cache.read_bytes()[:-30]),
    ]
    for step in dice.sample([*mishaps, *[append] * 12], 18):
        step()
        logs.append(path.read_bytes())
        caches.append(cache.read_bytes())
        without = LedgerFile(str(path))
        without.distrust_checkpoint()
        assert list_answers(LedgerFile(str(path))) == list_answers(without) == list_answers(dice.choice(writers))
    assert LedgerFile(str(path)).audit_checkpoint(write=False)


def test_another_summary_of_the_same_events_needs_another_version(tmp_path: Path) -> None:
    """Raise the version together with this hash, or stores answer as the last release did until their next night."""
    dice, log = random.Random(0), LedgerFile(str(tmp_path / "ledger.jsonl"))
    with mock.patch("time.time", return_value=1.8e9):
        log.append_all("run", [invent_record(dice) for _number in range(300)])
    with zipfile.ZipFile(log.checkpoint_path) as saved:
        parts = [saved.read(name).decode() for name in saved.namelist()]
    assert (checkpoint.VERSION, hash_json(parts)[:16]) == (6, "0abfe2c35c15a7bc")


@pytest.mark.parametrize(
    ("module", "options", "parsed"),
    [
        ("ledger", {"events": False, "catalogue": True}, 0),
        ("report_readiness", {"fail_when": "never"}, 0),
        ("backup_verify", {"newest": True}, 0),
        ("backup_verify", {}, 8),
        ("backup_prune", {"keep": 3}, 8),
        ("ledger", {"state": "verified", "events": False}, 8),
        ("ledger", {"state": "repaired", "events": False}, 8),
    ],
)
def test_who_begins_at_the_checkpoint(filler, monkeypatch, module, options, parsed) -> None:
    lines = mock.Mock(wraps=events.parse_json_object)
    monkeypatch.setattr(events, "parse_json_object", lines)
    if not parsed:
        monkeypatch.setattr(past_backups.PastBackups, "read_page", lambda *_page: pytest.fail("it needs no past"))
    assert not call(module, filler, check=True, **options).get("events")
    assert lines.call_count == parsed


@pytest.mark.parametrize("version", [checkpoint.VERSION, checkpoint.VERSION + 1])
def test_a_wrong_checkpoint_counts_only_with_this_version_and_until_the_night(filler: Filler, version: int) -> None:
    log = store_of(filler).ledger
    log.state().backups[filler.ids[0]]["verdict"] = "failed"
    with mock.patch.object(checkpoint, "VERSION", version):
        checkpoint.write_checkpoint(log.checkpoint_path, log.chain(), log.path)
    is_believed = version == checkpoint.VERSION
    assert store_of(filler).entry(filler.ids[0]).usable != is_believed
    expected = ["INCONSISTENT"] if is_believed else []
    for check in (True, False):
        reasons = call("backup_verify", filler, check=check, report_only=True)["reasons"]
        assert [reason["code"] for reason in reasons] == expected
    assert call("backup_verify", filler)["reasons"] == []


def test_damaged_pages_are_read_from_the_log(filler: Filler) -> None:
    call("backup_prune", filler, keep=1, max_copies=1)
    store_of(filler).ledger.audit_checkpoint(write=True)
    cache = filler.path / "ledger.checkpoint"
    cache.write_bytes(cache.read_bytes().replace(b"past/", b"lost/"))
    assert list(call("ledger", filler)["folded"]["pruned"]) == filler.ids[:3]


def test_check_mode_writes_none_and_a_failure_to_write_one_fails_nothing(filler, monkeypatch) -> None:
    (filler.path / "ledger.checkpoint").unlink()
    for check in (True, False):
        call("backup_verify", filler, check)
        assert call("ledger", filler, check, state="appended", kind="joined", subject="dr1")["appended"]
        assert not any(filler.path.glob("*checkpoint*"))
        failing(monkeypatch, os, "replace", "checkpoint", errno.ENOSPC)


def test_a_long_line_of_an_older_release_stays_readable_and_no_new_one_is_written(filler, monkeypatch) -> None:
    for owner in (log_lines, ledger_file):
        monkeypatch.setattr(owner, "LONGEST_LINE", 1000)
    monkeypatch.setattr(log_lines, "SMALL_LOG", 8000)
    filler.event("joined", "dr1", {"note": "x" * 1000}, filler.start)
    fill(filler, *["ok"] * 4)
    log = store_of(filler).ledger
    with pytest.raises(DsmError, match="cannot be recorded"):
        log.append_all("", [("joined", "dr2", {"note": "x" * 1000})])
    assert log.require_intact().size > 8000 and log.chain().count == 17

    lines = Path(log.path).read_bytes().splitlines(keepends=True)
    Path(log.path).write_bytes(b"".join([*lines[:-2], bytes(5000), b"\n", *lines[-2:]]))
    assert "events=false" in log.ways[0].command.ad_hoc
    repaired = call("ledger", filler, state="repaired", events=False)
    assert (repaired["changed"], repaired["kept"], repaired["lost"], repaired["events"]) == (True, 17, [], [])
    assert Path(log.path).read_bytes() == b"".join(lines)
