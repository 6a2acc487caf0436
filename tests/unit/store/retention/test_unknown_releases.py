# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What retention keeps when a timer, which sees no release, has shipped backups."""

from __future__ import annotations

from pathlib import Path

import pytest
from many_backups import FINGERPRINT, MEMBERS, Filler
from store_runs import module, prune

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.backup_time import BackupTime
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention import unknown_releases
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import Backup

OLD, NEW = "5.4.2031", "5.6.100"
DAMAGED = None


@pytest.mark.parametrize(
    ("releases", "last_seen", "deleted"),
    [
        ([OLD, OLD, "", "", ""], OLD, [0, 2, 3]),
        ([OLD, OLD, "", "", ""], NEW, [0]),
        ([OLD, "", DAMAGED, ""], NEW, [2]),
        ([OLD, "", "", NEW, "", "", ""], NEW, [4, 5]),
    ],
)
def test_the_last_known_one_stays_and_those_around_an_upgrade(
    tmp_path: Path, releases: list[str | None], last_seen: str, deleted: list[int]
) -> None:
    filler = Filler(tmp_path, len(releases))
    seen = {"fingerprint": FINGERPRINT, "members": list(MEMBERS), "version": last_seen}
    filler.event("observed_members", filler.cluster_id, seen, filler.start)
    ids = [filler.publish("failed" if release is DAMAGED else "ok", version=release or "") for release in releases]
    assert prune(filler.close(), keep=1, max_copies=1).removed == [ids[index] for index in deleted]
    table = module("backup_table", filler, keep=1, dr_nodes={"dr1": ""}).table
    assert any("dr1 (version unknown)" in row for row in table) == (last_seen == NEW)


def fill_by_timer(tmp_path: Path) -> Filler:
    """Return a store with one backup of the old release, and nine that a timer has shipped, one in each hour."""
    filler = Filler(tmp_path, 10)
    observe(filler, OLD, hours=0)
    for release in [OLD] + [""] * 9:
        filler.publish(version=release)
    return filler


def observe(filler: Filler, release: str, hours: float) -> None:
    seen = {"fingerprint": FINGERPRINT, "members": list(MEMBERS), "version": release}
    filler.event("observed_members", filler.cluster_id, seen, filler.start + hours * 3600)


def running(release: str, fingerprint: str = FINGERPRINT) -> dict[str, object]:
    return {"fingerprint": fingerprint, "version": release, "nodes": list(MEMBERS)}


def test_of_many_the_last_ones_before_the_upgrade_was_seen_stay(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr(unknown_releases, "UNKNOWN_KEPT", 2)
    filler = fill_by_timer(tmp_path)
    observe(filler, NEW, hours=7.5)
    observe(filler, NEW, hours=10)
    assert prune(filler.close(), keep=1, max_copies=1).removed == [filler.ids[index] for index in (3, 4, 7, 8)]
    assert prune(filler, keep=1, max_copies=1).removed == []


@pytest.mark.parametrize(("name", "options"), [("report_readiness", {}), ("backup_prune", {"keep": 10})])
def test_a_timer_knows_of_an_upgrade_that_a_run_has_seen(tmp_path: Path, name: str, options: dict[str, int]) -> None:
    filler = fill_by_timer(tmp_path).close()
    module(name, filler, production=running(NEW), **options)
    assert prune(filler, keep=1, max_copies=1).removed == []


@pytest.mark.parametrize(("production", "expired"), [(running(NEW), 0), (running(OLD), 8), (running(NEW, "f" * 64), 8)])
def test_check_mode_counts_with_an_upgrade_and_records_none(tmp_path: Path, production, expired: int) -> None:
    filler = fill_by_timer(tmp_path).close()
    assert len(prune(filler, keep=1, max_copies=1, production=production, check=True).removed) == expired
    assert len(prune(filler, keep=1, max_copies=1).removed) == 8


@pytest.mark.parametrize(("replaced_at", "newest"), [({OLD: 60}, 60), ({}, 48)])
def test_the_newest_that_stays_is_from_when_the_upgrade_was_seen(replaced_at: dict[str, float], newest: int) -> None:
    last = Backup(0, "prod", OLD)
    later = [Backup(71, "prod"), *(Backup(number, "prod", taken=BackupTime.at(number)) for number in range(70, 0, -1))]
    seen = unknown_releases.SeenReleases(NEW, replaced_at)
    assert unknown_releases.select_backups_around_upgrade([*later, last], later, last, seen)[-1].number == newest
