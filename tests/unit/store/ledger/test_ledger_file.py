# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The event log file is parsed once, and every change by another process is noticed."""

from __future__ import annotations

import errno
import os
from collections.abc import Callable
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from whole_log import parse_event_log

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import DsmError, Unreadable
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger import events, ledger_state
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.ledger_file import LedgerFile


def append(book: LedgerFile, subject: str) -> ledger_state.Event:
    event, new = book.append(run_id="r", kind="joined", subject=subject, data={"host_id": subject})
    assert new
    return event


@pytest.fixture
def checked(monkeypatch: pytest.MonkeyPatch) -> list[int]:
    """The numbers of the lines that were checked."""
    numbers: list[int] = []
    real = events.parse_json_object

    def load(line: bytes, what: str) -> dict[str, Any]:
        numbers.append(int(what.split()[-1]))
        return real(line, what)

    monkeypatch.setattr(events, "parse_json_object", load)
    return numbers


def test_no_line_is_checked_twice_however_many_are_appended(tmp_path: Path, checked: list[int]) -> None:
    book = LedgerFile(str(tmp_path / "ledger.jsonl"))
    for number in range(30):
        append(book, f"n{number}")
    assert checked == [*range(1, 31)]
    checked.clear()
    other = LedgerFile(book.path)
    assert append(other, "theirs").sequence == 31 and checked == [*range(1, 32)]
    assert append(book, "mine").previous == book.chain().events[-2].hash and checked == [*range(1, 32), 31, 32]
    whole = (tmp_path / "ledger.jsonl").read_bytes()
    assert book.chain().events == parse_event_log(whole).events


def stop_clock(monkeypatch: pytest.MonkeyPatch) -> None:
    """Give all files the same times, as if they were written within one tick of the file system's clock."""
    real = os.fstat

    def fstat(descriptor: int) -> Any:
        found = real(descriptor)
        names = ("st_dev", "st_ino", "st_size", "st_mode")
        return SimpleNamespace(st_mtime_ns=0, st_ctime_ns=0, **{name: getattr(found, name) for name in names})

    monkeypatch.setattr(os, "fstat", fstat)


def later(path: Path) -> None:
    """Wait for the next tick of the file system's clock, so that the next write changes the file's times."""
    probe = path.with_name("probe")
    while True:
        probe.write_bytes(b"x")
        if probe.stat().st_ctime_ns != path.stat().st_ctime_ns:
            return


def flip(data: bytes) -> bytes:
    return data.replace(b'"n1"', b'"nX"', 1)


@pytest.mark.parametrize(
    ("harm", "events", "codes"),
    [
        (flip, 1, ["CHAIN"]),
        (lambda data: flip(data) + b'{"torn', 1, ["CHAIN"]),
        (lambda data: b"\n".join(data.split(b"\n")[:2]) + b"\n", 2, []),
        (lambda data: b"".join(data.splitlines(True)[1:]), 0, ["CHAIN"]),
        (lambda data: data + b"{}\n", 3, ["MISSING_KEY"]),
        (lambda data: data + b'{"torn', 3, []),
        (lambda data: b"", 0, []),
    ],
)
def test_what_happens_to_the_ledger_behind_the_back_of_a_process_is_seen(
    tmp_path: Path, harm: Callable[[bytes], bytes], events: int, codes: list[str]
) -> None:
    path = tmp_path / "ledger.jsonl"
    book = LedgerFile(str(path))
    for number in range(3):
        append(book, f"n{number}")
    later(path)
    with open(path, "r+b") as file:
        data = file.read()
        file.seek(0)
        file.truncate()
        file.write(harm(data))
    chain = book.chain()
    assert (len(chain.events), [problem.code for problem in chain.problems][: len(codes)]) == (events, codes)
    assert (chain.events, chain.problems) == parse_event_log(harm(data))[:2]
    if codes:
        with pytest.raises(Unreadable):
            append(book, "n9")
    else:
        assert append(book, "n9").sequence == events + 1
        assert (book.chain().events, (), 0) == parse_event_log(path.read_bytes())


def test_a_torn_line_that_another_process_replaces_by_one_of_its_length(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The new line is noticed, although size and times of the file stay the same."""
    path = tmp_path / "ledger.jsonl"
    book, other = LedgerFile(str(path)), LedgerFile(str(path))
    append(book, "n0")
    before = path.read_bytes()
    length = len(append(other, "n1").line())
    path.write_bytes(before + b"x" * length)
    stop_clock(monkeypatch)
    assert len(book.chain().events) == 1 and book.chain().torn == length
    append(other, "n2")
    assert path.stat().st_size == len(before) + length
    assert append(book, "n3").sequence == 3
    assert [event.subject for event in LedgerFile(str(path)).chain().events] == ["n0", "n2", "n3"]


def test_an_event_that_was_taken_back_is_nobodys_last_one(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Another process read the event before its rollback, and the next event leaves the same file size and times."""
    path = tmp_path / "ledger.jsonl"
    writer, reader = LedgerFile(str(path)), LedgerFile(str(path))
    append(writer, "n0")
    real = os.fsync
    stop_clock(monkeypatch)

    def full(_descriptor: int) -> None:
        assert len(reader.chain().events) == 2
        raise OSError(errno.ENOSPC, "No space left on device")

    monkeypatch.setattr(os, "fsync", full)
    with pytest.raises(DsmError):
        append(writer, "n1")
    monkeypatch.setattr(os, "fsync", real)
    append(writer, "n2")
    assert append(reader, "n3").sequence == 3
    chain = LedgerFile(str(path)).chain()
    assert chain.problems == () and [event.subject for event in chain.events] == ["n0", "n2", "n3"]


def test_another_ledger_in_its_place_and_none(tmp_path: Path) -> None:
    path = tmp_path / "ledger.jsonl"
    book, other = LedgerFile(str(path)), LedgerFile(str(tmp_path / "other.jsonl"))
    append(book, "n0")
    append(other, "m0")
    os.replace(other.path, path)
    assert [event.subject for event in book.chain().events] == ["m0"]
    path.unlink()
    assert book.chain().events == ()
    assert append(book, "n1").sequence == 1
    path.unlink()
    path.mkdir()
    with pytest.raises(Unreadable) as caught:
        book.chain()
    assert caught.value.code == "UNREADABLE"
