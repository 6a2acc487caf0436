# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of transfers over several connections that break, and of going on where an earlier run stopped."""

from __future__ import annotations

import hashlib
import json
import os
import random
import time
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest
from fake_clock import FakeClock
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import DsmError, Refused
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp import sftp, ssh, throttle, transfer
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp.endpoint import ReconnectingLink, TransferFile
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp.meter import TransferMeter
from ansible_collections.kmsops.fortanix_dsm.tests.unit.sftp.server import Server

CONTENT = random.Random(1).randbytes(300_000)


class Host:
    """A host with files. Each connection to it ends after one of ``cuts``, the others work."""

    host = "landing"
    cost_of_a_file = 0

    def __init__(self, files: dict[str, bytes], cuts: list[int] = (), seed: int = 0) -> None:  # type: ignore[assignment]
        self.files, self.cuts, self.seed = files, list(cuts), seed
        self.servers: list[Server] = []

    def connect(self) -> Any:
        after = self.cuts.pop() if self.cuts else 1 << 60
        self.servers.append(Server(self.files, seed=self.seed, hang_up_after=after))
        try:
            session: Any = sftp.SftpSession(self.servers[-1], lambda error: sftp.ConnectionLost(type(error).__name__))
        except EOFError:
            raise sftp.ConnectionLost("during the login") from None
        session.close = lambda: None
        return session


def pull(host: Any, directory: Path, workers: int = 1, longer: int = 0, rate: int = 0) -> TransferMeter:
    """Fetch all files of a host, and check their copies and hashes."""
    items = [
        TransferFile(name, name[1:], sftp.FileAttributes(len(data) + longer, 0, 1)) for name, data in host.files.items()
    ]
    meter = TransferMeter(str, rate)
    sha256 = transfer.Transfer(items, directory, meter).run("backup", ReconnectingLink(host), workers)
    assert {name: (directory / "data" / name[1:]).read_bytes() for name in host.files} == host.files
    assert sha256 == {name[1:]: hashlib.sha256(content).hexdigest() for name, content in host.files.items()}
    return meter


@given(
    st.lists(st.integers(0, 200_000), min_size=1, max_size=4),
    st.integers(0, 1 << 30),
    st.lists(st.integers(0, 300_000), max_size=4),
    st.integers(1, 3),
)
def test_every_byte_arrives_over_any_number_of_connections(
    tmp_path_factory: pytest.TempPathFactory, sizes: list[int], seed: int, cuts: list[int], workers: int
) -> None:
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(random, "uniform", lambda _least, _most: 0.0)
        patch.setattr(transfer, "WORTH", 10_000)
        patch.setattr(sftp, "LONGEST", 40_000)
        choose = random.Random(seed)
        host = Host({f"/d/f{index}": choose.randbytes(size) for index, size in enumerate(sizes)}, cuts, seed)
        directory = tmp_path_factory.mktemp("landing")
        report = pull(host, directory, workers=workers)
    assert report.bytes == sum(sizes)


def test_a_host_that_ends_every_connection_is_given_up(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(random, "uniform", lambda _least, _most: 0.0)
    with pytest.raises(sftp.ConnectionLost):
        pull(Host({"/f": CONTENT}, [0] * 99), tmp_path, workers=3)


def test_only_a_refusal_of_the_first_connection_ends_the_transfer(tmp_path: Path, monkeypatch) -> None:
    host, refusal = Host({"/f": CONTENT}), Refused("no", "AUTH_REFUSED")
    host.connect = Mock(side_effect=[refusal, refusal, host.connect()])  # type: ignore[method-assign]
    with pytest.raises(Refused):
        pull(host, tmp_path)
    # The additional connection is refused before the first one begins.
    monkeypatch.setattr("threading.Thread.start", lambda thread: thread.run())
    monkeypatch.setattr(transfer, "WORTH", 10_000)
    assert pull(host, tmp_path, workers=2).workers == 1


def test_a_file_that_became_shorter_is_told_and_a_link_in_place_of_its_copy_is_not_followed(tmp_path: Path) -> None:
    with pytest.raises(DsmError, match="changed while it was being read"):
        pull(Host({"/f": CONTENT}), tmp_path, longer=1)
    (tmp_path / "data" / "g").symlink_to("elsewhere")
    with pytest.raises(OSError, match="symbolic links"):
        pull(Host({"/g": CONTENT}), tmp_path)


def test_f13_each_file_is_flushed_even_an_empty_one(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    flushed: list[str] = []
    monkeypatch.setattr(os, "fsync", lambda file: flushed.append(Path(f"/proc/self/fd/{file}").resolve().name))
    pull(Host({"/a": CONTENT, "/empty": b""}), tmp_path)
    assert sorted(flushed) == ["a", "empty"]


def test_the_rate_limit_holds_for_all_connections_together(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The clock stands still, so the last piece has to wait for the time of all others."""
    waits: list[float] = []
    monkeypatch.setattr(time, "monotonic", lambda: 1.0)
    monkeypatch.setattr(time, "sleep", waits.append)
    monkeypatch.setattr(transfer, "WORTH", 10_000)
    monkeypatch.setattr(throttle, "SMALLEST_BURST", 3000)
    pull(Host({"/f": CONTENT[:30_000]}), tmp_path, workers=3, rate=10_000)
    assert max(waits) == pytest.approx(3)


def test_a_low_rate_takes_one_connection(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    FakeClock(monkeypatch)
    monkeypatch.setattr(transfer, "WORTH", 10_000)
    host = Host({"/f": CONTENT})
    assert pull(host, tmp_path, workers=8, rate=100_000).seconds == pytest.approx(3)
    assert len(host.servers) == 1


@pytest.mark.parametrize(("held_up", "lost"), [(0.15, 0), (60, 59.8)])
def test_only_a_short_delay_is_caught_up(monkeypatch: pytest.MonkeyPatch, held_up: float, lost: float) -> None:
    clock = FakeClock(monkeypatch)
    limit = throttle.Throttle(1000)
    limit.begin()
    clock.now += held_up
    for _piece in range(100):
        limit.wait_for(100)
    assert clock.now == pytest.approx(10 + lost)


# -- going on ------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("damaged", "again"), [(None, 100_000), (150_000, 200_000), (50_000, 300_000), (250_000, 100_000)]
)
def test_what_landed_before_a_crash_is_used_as_far_as_it_reached_the_disk(
    tmp_path: Path, damaged: int | None, again: int
) -> None:
    lines = [
        {"path": "f", "bytes": end, "sha256": hashlib.sha256(CONTENT[:end]).hexdigest()} for end in (100_000, 200_000)
    ]
    (tmp_path / "journal.jsonl").write_text("\n".join(map(json.dumps, lines)) + "\n", encoding="ascii")
    content = bytearray(CONTENT[:200_000] + bytes(100_000))
    if damaged is not None:
        content[damaged] ^= 1
    (tmp_path / "data").mkdir()
    (tmp_path / "data" / "f").write_bytes(content)
    report = pull(Host({"/f": CONTENT}), tmp_path)
    assert (report.bytes, report.resent) == (again, again - 100_000)


@given(st.binary(max_size=300))
def test_a_damaged_journal_costs_time_and_nothing_else(tmp_path_factory: pytest.TempPathFactory, noise: bytes) -> None:
    directory = tmp_path_factory.mktemp("x")
    (directory / "journal.jsonl").write_bytes(noise)
    assert pull(Host({"/f": CONTENT}), directory).bytes == len(CONTENT)
    assert pull(Host({"/f": CONTENT}), directory).bytes == 0, "nothing is fetched again"


# -- progress, and the library --------------------------------------------------------------------------------------


def test_a_line_every_ten_seconds_and_one_at_the_end(monkeypatch: pytest.MonkeyPatch) -> None:
    said: list[str] = []
    meter = TransferMeter(said.append)
    monkeypatch.setattr(time, "monotonic", lambda: meter.bytes >> 22)
    with meter.timing("backup", 100 << 20):
        for _second in range(25):
            meter.count(4 << 20)
    assert said[1:] == [f"backup: {done}.00 MB of 100.00 MB, 4.00 MB/s, about 0 min left" for done in (40, 80, 100)]


@pytest.mark.parametrize("version", ["3.4.1", "2.12.0", ""])
def test_an_old_or_missing_paramiko_is_refused(monkeypatch: pytest.MonkeyPatch, version: str) -> None:
    library = type("paramiko", (), {"__version__": version}) if version else None
    monkeypatch.setitem(__import__("sys").modules, "paramiko", library)
    with pytest.raises(Refused) as caught:
        ssh.load_paramiko()
    assert caught.value.code == "NO_PARAMIKO" and version in caught.value.message and caught.value.remedy
