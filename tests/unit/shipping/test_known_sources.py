# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every known source that answers is read once, and each delivery is filed under its own cluster."""

from __future__ import annotations

import gzip
import os
import shutil
import syslog
import time
from pathlib import Path
from typing import Any
from unittest import mock

import module_run
import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import format_utc_time
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.event_log import EventLog
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.observe import observed_backups
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._shipping import ship_plan
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._shipping.known_sources import merge_sources

OLD, NEW, NEXT = "a" * 64, "b" * 64, "c" * 64
RELEASES = {OLD: "5.4.1", NEW: "5.5.1", NEXT: "5.6.1"}
Result = dict[str, Any]


class Sites:
    """A store, the directory ``home`` of the first production, and ``away`` for recoveries."""

    def __init__(self, top: Path) -> None:
        self.top = top
        self.now = int(time.time())
        self.production = OLD
        self.inventory: list[list[str]] = [["home"], ["away"], []]
        for name in ("store", "home", "away"):
            (top / name).mkdir()

    def run(self, module: str, check: bool = False, **options: Any) -> Result:
        with mock.patch.object(time, "time", lambda: self.now), mock.patch.object(syslog, "syslog"):
            return module_run.run(module, {"store": str(self.top / "store"), **options}, check=check).result

    def deliver(self, name: str, is_whole: bool = True) -> int:
        """Deliver a backup, and return its time."""
        content = gzip.compress(os.urandom(1000), 0)
        (self.top / name).write_bytes(content if is_whole else content[:-100])
        written = self.now + 600
        os.utime(self.top / name, (written, written))
        self.now += 1200
        return written

    def ship(self, **options: Any) -> Result:
        production, recovery, former = ([{"path": f"{self.top}/{name}/*"} for name in kind] for kind in self.inventory)
        sources = ship_plan.select_cluster_sources(merge_sources(production, recovery, former, "store1"), ())["options"]
        members = [{"name": f"node-{self.production[0]}"}]
        cluster = {"fingerprint": self.production, "version": RELEASES[self.production], "members": members}
        return self.run("backup_ship", cluster=cluster, sources=sources, quiet=0, patience=0, **options)

    def record(self, kind: str, **data: Any) -> None:
        assert not self.run("ledger", state="appended", kind=kind, subject="dr1", data=data).get("failed")

    def restore(self, cluster: str) -> None:
        self.record("restored", fingerprint=cluster, backup=self.list_stored()["1"]["id"], drill=False)

    def fail_over(self, cluster: str) -> None:
        self.restore(cluster)
        self.record("accepted", fingerprint=cluster, by="Ada")
        self.production = cluster

    def list_stored(self) -> dict[str, Result]:
        return {backup["files"][0]["path"]: backup for backup in self.run("backup_info")["backups"]}

    def list_owners(self) -> list[str]:
        assert {one["verdict"] for one in self.run("backup_verify", report_only=True)["verdicts"]} == {"ok"}
        return [backup["fingerprint"] for _name, backup in sorted(self.list_stored().items())]

    def observe(self) -> list[tuple[str, float]]:
        """Return the cluster and the time of each delivery that a plan knows of."""
        known = mock.Mock(names=lambda _members: ())
        found = observed_backups.read_unshipped_backups(self.ship(check=True, brief=True), EventLog({}), known)
        return [(delivery.cluster, delivery.taken.latest) for delivery in found or () if delivery.taken]


@pytest.fixture
def sites(tmp_path: Path) -> Sites:
    found = Sites(tmp_path)
    found.deliver("home/1")
    assert not found.ship().get("failed")
    return found


@pytest.fixture(params=[[["home"], ["away"], []], [["away"], ["away"], ["home"]]], ids=["old timer", "discovered"])
def replaced(sites: Sites, request: pytest.FixtureRequest) -> Sites:
    sites.fail_over(NEW)
    sites.inventory = request.param
    return sites


def test_the_site_that_still_serves_is_shipped_with_its_own_facts(replaced: Sites) -> None:
    replaced.deliver("home/2")
    assert not replaced.ship().get("failed")
    assert replaced.list_owners() == [OLD, OLD]
    backup = replaced.list_stored()["2"]
    assert (backup["version"], backup["members"][0]["name"]) == ("", "node-a")


def test_old_deliveries_do_not_hide_that_production_makes_none(replaced: Sites) -> None:
    assert replaced.ship()["error_code"] == "SOURCE_EMPTY"


@pytest.mark.parametrize(
    ("silent", "other", "owner"), [("home", "away", NEW), ("away", "home", OLD)], ids=["old", "new"]
)
def test_only_the_silence_of_production_fails(replaced: Sites, silent: str, other: str, owner: str) -> None:
    replaced.deliver(f"{other}/2")
    shutil.rmtree(replaced.top / silent)
    assert bool(replaced.ship().get("failed")) == (silent == "away")
    assert replaced.list_owners() == [OLD, owner]


def test_a_plan_knows_what_waits_at_each_source(replaced: Sites) -> None:
    delivered = [(OLD, replaced.deliver("home/2")), (NEW, replaced.deliver("away/3"))]
    assert replaced.observe() == delivered
    replaced.ship()
    assert replaced.observe() == []


def test_a_broken_delivery_of_the_old_site_fails_nothing_and_is_remembered(replaced: Sites) -> None:
    written = replaced.deliver("home/2", is_whole=False)
    replaced.deliver("away/3")
    assert "SOURCE_SKIPPED" in replaced.ship()["notes"][0]
    shutil.rmtree(replaced.top / "home")
    replaced.ship()
    assert replaced.observe() == [(OLD, written)]


@pytest.mark.parametrize("was_shipped", [True, False])
@pytest.mark.parametrize("is_late", [True, False])
def test_the_last_deliveries_of_a_replaced_recovery_are_its_own(sites: Sites, was_shipped: bool, is_late: bool) -> None:
    sites.fail_over(NEW)
    sites.deliver("away/2")
    if was_shipped:
        sites.ship()
    sites.deliver("away/3")
    sites.fail_over(NEXT)
    sites.deliver("away/4")
    if is_late:
        sites.ship(select="newest")
    assert not sites.ship().get("failed")
    sites.deliver("away/5")
    assert not sites.ship().get("failed")
    assert sites.list_owners() == [OLD, NEW, NEW, NEXT, NEXT]


def test_a_recovery_that_was_never_accepted_keeps_its_deliveries(sites: Sites) -> None:
    sites.restore(NEW)
    sites.deliver("away/2")
    sites.ship(accept=["SHARED_DIRECTORY"])
    assert sites.list_owners() == [OLD, NEW]


def test_without_a_recovery_its_directory_is_not_taken_for_that_of_production(sites: Sites) -> None:
    written = sites.deliver("away/2")
    assert "SOURCE_SKIPPED" in sites.ship()["notes"][0]
    assert sites.list_owners() == [OLD]
    assert sites.observe() == [(OLD, written)]


def test_production_does_not_return_to_the_old_directory_unnoticed(sites: Sites) -> None:
    sites.fail_over(NEW)
    sites.deliver("away/2")
    sites.deliver("home/3")
    assert sites.ship(running_clusters=[NEW])["error_code"] == "SHARED_DIRECTORY"
    sites.deliver("home/4")
    sites.ship(accept=["SHARED_DIRECTORY"])
    sites.deliver("home/5")
    assert not sites.ship().get("failed")
    assert sites.list_owners() == [OLD, NEW, OLD, NEW, NEW]


def test_a_requested_backup_that_two_sources_show_is_stored_once(sites: Sites) -> None:
    (sites.top / "mount").mkdir()
    sites.inventory[0].append("mount")
    request = {"there_before": sites.ship(check=True)["at_sources"], "snapshot_started": format_utc_time(sites.now)}
    sites.deliver("home/2")
    shutil.copy2(sites.top / "home/2", sites.top / "mount/2")
    new = [backup for backup in sites.ship(**request)["backups"] if not backup["already"]]
    assert [backup["snapshot_source"] for backup in new] == ["observed"]


def test_a_directory_of_the_store_is_one_source_with_and_without_its_address() -> None:
    by_address = {"name": "store1", "address": "192.0.2.9", "user": "dsm", "path": "/drop/*"}
    elsewhere = {**by_address, "name": "landing", "address": "192.0.2.50"}
    assert merge_sources([by_address], [{"path": "/drop/*"}], [elsewhere], "store1") == [
        {"path": "/drop/*", "named_for": ["production", "recovery"]},
        {**elsewhere, "named_for": ["former"]},
    ]


def test_a_plan_sends_nobody_for_a_delivery_that_is_broken_or_lost(sites: Sites) -> None:
    def list_fetchable() -> list[bool]:
        known = mock.Mock(names=lambda _members: ())
        found = observed_backups.read_unshipped_backups(sites.ship(check=True, brief=True), EventLog({}), known)
        return [delivery.can_be_fetched for delivery in found]

    sites.deliver("home/2", is_whole=False)
    assert list_fetchable() == [True]
    assert sites.ship()["failed"]
    assert list_fetchable() == [False]
    shutil.rmtree(sites.top / "home")
    assert list_fetchable() == [False]
