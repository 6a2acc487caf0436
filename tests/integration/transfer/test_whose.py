# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup belongs to the cluster whose directory it was delivered to, also after a recovery."""

from __future__ import annotations

import shutil
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import format_utc_time
from ansible_collections.kmsops.fortanix_dsm.tests.integration.transfer.helpers import (
    FINGERPRINT,
    MEMBERS,
    OTHER,
    Result,
    Site,
    Sshd,
    run_here,
)

OLD = {"fingerprint": FINGERPRINT, "members": MEMBERS}
NEW = {"fingerprint": OTHER, "members": [{"name": "dr1"}]}


def record(site: Site, kind: str, **data: Any) -> None:
    event = {"state": "appended", "kind": kind, "subject": "dr1", "data": {"fingerprint": OTHER, **data}}
    run_here("ledger", {"store": str(site.store), **event})


def ship(site: Site, cluster: dict[str, Any], *names: str, now: bool = False, **more: Any) -> Result:
    """Deliver backups, and ship from both places, ``home-*`` and ``away-*``. ``now``: a backup was requested."""
    sources = [{"path": f"{site.source}/{place}-*"} for place in ("home", "away")]
    options = {"cluster": cluster, "sources": sources, "quiet": 0, **more}
    if now:
        look = site.ship(check=True, **options).value
        options.update(
            there_before=look.get("details", look)["at_sources"], snapshot_started=format_utc_time(time.time())
        )
    for name in names:
        site.deliver(name, 1000, age=0)
    return site.ship(**options)


def of(site: Site, cluster: dict[str, Any]) -> list[str]:
    mine = [one for one in site.published().values() if one.fingerprint == cluster["fingerprint"]]
    return [Path(one.source["path"]).name for one in mine]


def in_doubt(site: Site) -> list[str]:
    doubtful = [one for one in site.published().values() if [why.code for why in one.suspect] == ["SHARED_DIRECTORY"]]
    return [Path(one.source["path"]).name for one in doubtful]


@pytest.fixture(autouse=True)
def restored(site: Site) -> None:
    record(site, "restored", backup=ship(site, OLD, "home-1").backups[0]["id"], drill=False)


def test_in_a_shared_directory_backups_are_told_apart_by_their_time(site: Site) -> None:
    record(site, "accepted", by="operator")
    site.deliver("home-2", 1000, age=600)
    left, taken = ship(site, NEW, "home-3").notes
    assert of(site, NEW) == ["home-3"] and "home-2 was left at the source" in left
    assert taken.startswith("SHARED_DIRECTORY") and "home-3 is attributed to this cluster" in taken


def test_a_directory_that_an_open_recovery_shares_is_refused_until_that_is_cancelled(site: Site) -> None:
    assert not ship(site, NEW, "home-2", now=True, running_clusters=[OTHER]).failed
    assert ship(site, OLD, "home-3").codes == ["SHARED_DIRECTORY"] and of(site, OLD) == ["home-1"]
    record(site, "trial_reset", called_off=True, by="operator")
    assert ship(site, OLD).codes == ["SUSPECT"]
    assert of(site, OLD) == ["home-1", "home-3"] and in_doubt(site) == ["home-3"]


def test_a_shared_directory_is_refused_once_the_replaced_production_is_known_to_run(site: Site) -> None:
    record(site, "accepted", by="operator")
    ship(site, NEW, "home-2")
    assert not ship(site, OLD, "home-3", "home-4", now=True).failed and of(site, OLD) == ["home-1", "home-4"]
    assert ship(site, NEW).codes == ["SHARED_DIRECTORY"]
    assert not ship(site, NEW, accept=["SHARED_DIRECTORY"]).failed and of(site, NEW) == ["home-2", "home-3"]


def test_a_refused_backup_does_not_become_the_newest_after_production_has_taken_one(site: Site) -> None:
    record(site, "accepted", by="operator")
    ship(site, NEW, "home-2")
    ship(site, OLD, "home-3", "home-4", now=True)
    site.deliver("home-5", 1000, age=-60)
    assert ship(site, NEW, snapshot_started=format_utc_time(time.time() + 5)).codes == ["SHARED_DIRECTORY"]
    assert "home-3 was left" in ship(site, NEW).notes[0] and of(site, NEW) == ["home-2", "home-5"]


def test_each_cluster_gets_what_is_in_its_own_place_until_the_old_one_is_dismantled(site: Site) -> None:
    record(site, "accepted", by="operator")
    ship(site, NEW, "away-1")
    ship(site, OLD, "home-2", "away-2", now=True)
    ship(site, NEW, "home-3")
    assert (of(site, OLD), of(site, NEW)) == (["home-1", "home-2"], ["away-1", "away-2"])
    # Its nodes join the present production, which takes over the directory. home-3 is from before that.
    site.deliver("away-3", 1000, age=-10)
    ship(site, {**NEW, "members": MEMBERS})
    site.deliver("home-4", 1000, age=-20)
    for _again in range(2):
        ship(site, {**NEW, "members": MEMBERS})
    assert of(site, NEW) == ["away-1", "away-2", "away-3", "home-4"]


def test_what_arrives_while_the_replaced_production_runs_is_in_doubt(site: Site) -> None:
    record(site, "accepted", by="operator")
    assert ship(site, NEW, "home-2", running_clusters=[FINGERPRINT, OTHER]).codes == ["SUSPECT"]
    # A timer asks no node, and the next run that does cannot tell when the other cluster was switched off.
    ship(site, NEW, "home-3")
    ship(site, NEW, "home-4", running_clusters=[OTHER])
    site.deliver("home-5", 1000, age=-5)
    assert not ship(site, NEW, running_clusters=[OTHER]).failed
    assert in_doubt(site) == ["home-2", "home-3", "home-4"]


def test_neither_a_restore_nor_another_backup_ends_a_doubt(site: Site) -> None:
    record(site, "accepted", by="operator")
    ship(site, NEW, "home-2", "home-3", "home-4", running_clusters=[FINGERPRINT, OTHER])
    _first, proved, cleared, other = site.published()
    record(site, "proved", backup=proved)
    run_here("backup_pin", {"store": str(site.store), "state": "cleared", "id": cleared, "who": "Ada", "why": "log"})
    listed = run_here("backup_info", {"store": str(site.store)}).value["backups"]
    assert [backup["id"] for backup in listed if backup["suspect"]] == [proved, other]


@pytest.mark.parametrize(("names", "doubtful"), [(["home-2"], []), (["home-2", "home-3"], ["home-2", "home-3"])])
def test_a_timer_doubts_two_backups_for_one_scheduled_time(site: Site, names: list[str], doubtful: list[str]) -> None:
    record(site, "accepted", by="operator")
    for name in names:
        site.deliver(name, 1000, age=-10)
    ship(site, NEW, cron_schedule=f"{(time.gmtime().tm_min + 30) % 60} * * * *")
    assert in_doubt(site) == doubtful


@pytest.mark.parametrize(
    ("second", "schedule", "doubtful"),
    [
        (["home-4"], None, ["home-3"]),
        (["home-4", "home-5"], None, ["home-3", "home-5"]),
        (["home-4"], "@every 1s", ["home-3", "home-4"]),
    ],
)
def test_the_second_requested_backup_is_ours_if_the_other_cluster_cannot_have_sent_it(
    site: Site, second: list[str], schedule: str | None, doubtful: list[str]
) -> None:
    record(site, "accepted", by="operator")
    ship(site, NEW, "home-2")
    for names in (["home-3"], second):
        assert not ship(site, OLD, *names, now=True, cron_schedule=schedule).failed
    assert in_doubt(site) == doubtful


def test_a_requested_backup_with_the_content_of_another_cluster_is_in_doubt(site: Site) -> None:
    record(site, "accepted", by="operator")
    ship(site, NEW, "home-2")
    look = ship(site, OLD, check=True).value
    shutil.copy(site.source / "home-2", site.source / "home-3")
    request = {"there_before": look["at_sources"], "snapshot_started": format_utc_time(time.time())}
    ship(site, OLD, running_clusters=[FINGERPRINT], **request)
    assert in_doubt(site) == ["home-3"]


def test_a_requested_backup_shows_a_clock_that_no_role_can_measure(site: Site, own_server: Callable[..., Sshd]) -> None:
    sources = [own_server("ForceCommand internal-sftp -R").login(path=f"{site.source}/away-*")]
    site.deliver("away-1", 1000, age=7200)
    look = ship(site, OLD, sources=sources, check=True).value
    site.deliver("away-2", 1000, age=7000)
    ship(site, OLD, sources=sources, there_before=look["at_sources"], snapshot_started=format_utc_time(time.time()))
    *_earlier, requested = site.published().values()
    assert round(requested.source["clock_skew"], -2) == -7000
