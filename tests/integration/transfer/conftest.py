# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures for transfer tests: an sshd, a source, a store, and a proxy that damages the data between them."""

from __future__ import annotations

import contextlib
import functools
import os
import random
import socket
import subprocess
import syslog
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp import endpoint, sftp, transfer
from ansible_collections.kmsops.fortanix_dsm.tests.integration.transfer.helpers import RANGE, SSHD, Proxy, Site, Sshd


def pytest_exception_interact(call: pytest.CallInfo[Any], report: pytest.TestReport) -> None:
    """Add all reasons of an unexpected refusal to the test report."""
    reasons = getattr(call.excinfo.value, "reasons", ()) if call.excinfo else ()
    if reasons and isinstance(report, pytest.TestReport):
        report.sections.append(("reasons", "\n".join(str(reason) for reason in reasons)))


@pytest.fixture(autouse=True)
def logged(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Keep the tests away from the name server, the SSH agent and the system log. Returns the lines for that log."""
    lines: list[str] = []
    numeric = functools.partial(socket.getaddrinfo, flags=socket.AI_NUMERICHOST)
    monkeypatch.setattr(socket, "getaddrinfo", numeric)
    monkeypatch.delenv("SSH_AUTH_SOCK", raising=False)
    monkeypatch.setattr(syslog, "syslog", lambda _level, line: lines.append(line))
    return lines


@pytest.fixture
def small_ranges(monkeypatch: pytest.MonkeyPatch) -> None:
    """Transfer a small backup like a large one: in many pieces, over several connections."""
    for module in (endpoint, sftp):
        monkeypatch.setattr(module, "LONGEST", RANGE)
    monkeypatch.setattr(transfer, "WORTH", RANGE)
    monkeypatch.setattr(transfer, "JOURNAL_EVERY", 0.0)


@pytest.fixture
def impatient(monkeypatch: pytest.MonkeyPatch) -> None:
    """Reconnect without a pause."""
    monkeypatch.setattr(random, "uniform", lambda _least, _most: 0.0)


@pytest.fixture(scope="session")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Sshd]:
    if not SSHD:
        pytest.fail("sshd is missing: apt-get install openssh-server")
    sshd = Sshd(tmp_path_factory.mktemp("sshd")).start()
    yield sshd
    sshd.stop()


@pytest.fixture
def own_server(tmp_path: Path) -> Iterator[Callable[..., Sshd]]:
    """Start servers that a test may reconfigure or stop."""
    made: list[Sshd] = []

    def make(*options: str) -> Sshd:
        made.append(Sshd(tmp_path / f"sshd{len(made)}", options=list(options)).start())
        return made[-1]

    yield make
    for sshd in made:
        sshd.stop()


@pytest.fixture
def site(server: Sshd, tmp_path: Path) -> Site:
    source, store = tmp_path / "backup", tmp_path / "store"
    source.mkdir()
    store.mkdir()
    return Site(server, source, store)


@pytest.fixture
def tiny() -> Iterator[Callable[[Path, int], None]]:
    """Mount file systems with a size in KiB."""
    if os.geteuid() != 0:
        pytest.skip("needs root to mount")
    with contextlib.ExitStack() as mounted:

        def mount(path: Path, size: int) -> None:
            path.mkdir(parents=True, exist_ok=True)
            subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={size}k", "tmpfs", path], check=True)
            mounted.callback(subprocess.run, ["umount", path], check=False, capture_output=True)

        yield mount


@pytest.fixture
def proxy() -> Iterator[Callable[..., Proxy]]:
    made: list[Proxy] = []

    def make(port: int, treat: Callable[[int, bytes], bytes | None]) -> Proxy:
        made.append(Proxy(port, treat))
        return made[-1]

    yield make
    for item in made:
        item.close()
