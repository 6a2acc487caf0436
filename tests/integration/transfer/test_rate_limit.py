# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shipping and replication keep to a rate over a real sshd, by a fake clock."""

from __future__ import annotations

from pathlib import Path

import pytest
from fake_clock import FakeClock

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp import transfer
from ansible_collections.kmsops.fortanix_dsm.tests.integration.transfer.helpers import MEBI, Site, run_here


def test_all_sources_and_connections_share_the_rate(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ("one/backup", "two/backup"):
        site.blob(name, 2 * MEBI)
    sources = [site.sshd.login(path=f"{site.source}/{name}/*") for name in ("one", "two")]
    monkeypatch.setattr(transfer, "WORTH", MEBI // 2)
    FakeClock(monkeypatch)
    shipped = site.run(sources=sources, quiet=0, workers=8, rate_limit=MEBI, connect_timeout=3600)
    assert shipped.bytes == 4 * MEBI
    assert shipped.seconds == pytest.approx(4)


def test_replication_counts_its_documents_too(site: Site, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    site.blob(size=300_000)
    site.run(quiet=0)
    (tmp_path / "second").mkdir()
    options = {"store": str(tmp_path / "second"), "other": site.sshd.login(path=str(site.store))}
    clock = FakeClock(monkeypatch)
    replicated = run_here("backup_replicate", {**options, "rate_limit": 10})
    assert (replicated.bytes, replicated.resent) == (300_000, 0)
    manifest = next(site.cluster.glob("backups/*/manifest.json"))
    assert clock.now >= (300_000 + manifest.stat().st_size) / 10 - 1
