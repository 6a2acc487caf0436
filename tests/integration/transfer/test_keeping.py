# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pruning while backups are shipped and staged, over a real sshd."""

from __future__ import annotations

import hashlib
import os

import pytest
from many_backups import disk

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import DsmError
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger import ledger_state
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore
from ansible_collections.kmsops.fortanix_dsm.tests.integration.transfer.helpers import (
    Site,
    run_here,
    spoil,
    tree,
)


def prune_now(site: Site, keep: int = 1) -> list[str]:
    """Prune in this process. Returns the ids of the removed backups."""
    return run_here("backup_prune", {"store": str(site.store), "keep": keep, "max_copies": keep}).removed


def delivered(site: Site, *ages: int) -> list[str]:
    """Ship and verify deliveries of these ages. Returns the ids of all backups."""
    for age in ages:
        site.deliver(f"backup_{10000 - age}.tar.gz", 20_000, age)
    assert not site.ship().failed
    assert set(site.verdicts()) == {"ok"}
    return sorted(site.published())


def test_a_copy_that_was_pruned_because_it_failed_comes_home_again(site: Site) -> None:
    ids = delivered(site, 900, 800)
    data = next((site.cluster / "backups" / ids[0] / "data").iterdir())
    spoil(data)
    assert "failed" in site.verdicts()
    assert prune_now(site) == ids[:1]
    assert not site.ship().failed
    assert [name[:8] for name in sorted(site.published())] == ["00000002", "00000003"]
    assert site.verdicts() == ["ok", "ok"]


def test_f22_prune_while_a_backup_is_pushed_to_the_node(site: Site) -> None:
    """The backup that is copied to the node is kept and arrives complete. The others are removed."""
    ids, pruned = delivered(site, 900, 800, 700), []

    def step(name: str) -> None:
        if name == "node directory made":
            pruned.append(site.do("backup_prune", keep=1, max_copies=1))

    run_here("backup_ship", site.staging(id=ids[0]), step)
    assert pruned[0].error_code == "BEING_READ" and ids[0] in pruned[0].reasons[0]["message"]
    assert sorted(site.published()) == [ids[0], ids[2]]
    assert tree(site.node / ids[0]) == tree(site.cluster / "backups" / ids[0])
    assert prune_now(site) == [ids[0]]


# -- a store that was full -------------------------------------------------------------------------------------------

DAY = 86400.0


def full_for_a_month(site: Site, monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Fill the disk with three verified backups, then deliver one a day for 30 days. Returns the names of those 30."""
    for day in (33, 32, 31):
        site.deliver(f"day_{day}.tar.gz", 20_000, day * DAY)
    assert not site.ship().failed and set(site.verdicts()) == {"ok"}
    disk(monkeypatch, int(3.5 * max(manifest.bytes for manifest in site.published().values())))
    days = [f"day_{day:02}.tar.gz" for day in range(30, 0, -1)]
    for day, name in zip(range(30, 0, -1), days, strict=False):
        site.deliver(name, 20_000, day * DAY)
    return days


def make_room(site: Site) -> list[str]:
    """Prune as the refusal advises. Two verified backups are always kept."""
    options = {"store": str(site.store), "keep": 2, "max_age": 90 * DAY, "accept": ["STORE_FULL"]}
    return run_here("backup_prune", options).removed


def test_f13_a_store_that_was_full_for_30_days_recovers_with_the_newest(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    days = full_for_a_month(site, monkeypatch)
    with pytest.raises(DsmError) as caught:
        site.run()
    assert caught.value.code == "STORE_FULL" and site.names() == ["day_33.tar.gz", "day_32.tar.gz", "day_31.tar.gz"]
    assert "30 backups are waiting" in str(caught.value.reasons[0].message)
    assert len(make_room(site)) == 1
    with pytest.raises(DsmError) as caught:
        site.run()
    assert caught.value.code == "STORE_FULL" and "29" in str(caught.value.reasons[0].message)
    assert site.names() == ["day_32.tar.gz", "day_31.tar.gz", days[-1]], "the newest came first"
    assert site.verdicts() == ["ok"] * 3
    assert not site.run().changed
    monkeypatch.undo()
    assert site.run().changed and site.names()[3:] == days[:-1], "the skipped backups come when there is room"
    site.deliver("now.tar.gz", 20_000, 60)
    assert site.run().changed and site.names()[-1] == "now.tar.gz"


def test_f13_what_had_no_room_comes_when_nothing_newer_did(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    days = full_for_a_month(site, monkeypatch)
    assert site.refused()
    monkeypatch.undo()
    assert site.run().changed and site.names()[3:] == days, "all of them, the eldest first"


def test_f09_a_run_that_dies_when_the_newest_came_leaves_the_older_ones_waiting(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    days = full_for_a_month(site, monkeypatch)
    make_room(site)

    def die(step: str) -> None:
        if step == "manifest written":
            raise KeyboardInterrupt(step)

    with pytest.raises(KeyboardInterrupt):
        site.run(checkpoint=die)
    assert site.names()[-1] == days[-1]
    assert not site.run().changed and site.names()[-1] == days[-1]
    monkeypatch.undo()
    assert site.run().changed and site.names()[3:] == days[:-1]


def test_f13_what_has_no_room_is_recorded_once_however_often_the_newest_fails(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    full_for_a_month(site, monkeypatch)
    store = ClusterStore.require(str(site.store))

    def left() -> int:
        return sum(event.kind == "no_room" for event in store.ledger.chain().events)

    counts, wrong = [], {f"{site.source}/day_01.tar.gz": "0" * 64}
    for run in range(4):
        if run == 2:
            make_room(site)
        assert site.refused(run_id=f"run-{run}", sources=[site.sshd.login(path=f"{site.source}/*", hashes=wrong)])
        counts.append(left())
    assert counts == [1, 1, 30, 30], "the newest that waits; then the 29 that are left for it"


def test_f13_that_a_large_one_has_no_room_is_said_again_when_a_small_one_of_another_source_came(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    delivered(site, 900, 800, 700)
    size = max(manifest.bytes for manifest in site.published().values())
    disk(monkeypatch, int(4.5 * size))
    site.deliver("large.tar.gz", 32_000, 60)
    assert site.refused()
    other = site.blob("../other/small", 1).parent.resolve()
    assert site.run(sources=[{"path": f"{other}/*"}]).changed
    events = ClusterStore.require(str(site.store)).ledger
    assert ledger_state.read_needed_space(events.chain().events) == (0, 0)
    for _again in range(2):
        assert site.refused()
        assert ledger_state.read_needed_space(events.chain().events) > (32_000, 1)
    assert sum(event.kind == "no_room" for event in events.chain().events) == 2


def an_hour_later(site: Site) -> None:
    """Shift all file times at the source by one hour, as a clock change on its host does."""
    for path in site.source.iterdir():
        os.utime(path, (path.stat().st_mtime + 3600, path.stat().st_mtime + 3600))


def test_what_is_delivered_again_is_not_published_again(site: Site) -> None:
    ids = delivered(site, 9000, 8000, 7000)
    an_hour_later(site)
    first = site.ship()
    assert not first.failed and sorted(site.published()) == ids
    assert [(one["id"], one["already"]) for one in first.backups] == [(name, True) for name in ids]
    assert sum(f"the same as {name}" in note for note in first.notes for name in ids) == 3
    again = site.ship()
    assert not again.failed and not again.changed and again.bytes == 0 and len(again.backups) == 3
    # Pruned backups are not shipped again, whichever of their file times the source shows.
    assert prune_now(site) == ids[:2]
    assert not site.ship().changed and sorted(site.published()) == ids[2:]
    an_hour_later(site)
    assert not site.ship().failed and sorted(site.published()) == ids[2:]
    assert not site.ship().changed


def test_what_is_delivered_again_comes_once_the_copy_in_the_store_is_bad(site: Site) -> None:
    ids = delivered(site, 9000, 8000)
    an_hour_later(site)
    assert not site.ship().failed and sorted(site.published()) == ids
    data = next((site.cluster / "backups" / ids[0] / "data").iterdir())
    spoil(data)
    assert "failed" in site.verdicts()
    assert not site.ship().failed and len(site.published()) == 3
    assert sorted(site.verdicts()) == ["failed", "ok", "ok"]
    assert prune_now(site, 2) == ids[:1]
    assert not site.ship().changed and site.verdicts() == ["ok", "ok"]


def test_a_copy_that_was_not_verified_yet_stands_for_nothing(site: Site) -> None:
    site.deliver("backup_1.tar.gz", 20_000, 9000)
    assert not site.ship().failed
    an_hour_later(site)
    assert not site.ship().failed and len(site.published()) == 2
    assert site.verdicts() == ["ok", "ok"]
    # One of two equal copies is pruned. It is not shipped again while the other one is good.
    assert len(prune_now(site)) == 1
    left = site.published()
    assert not site.ship().changed and site.published() == left
    data = next((site.cluster / "backups" / next(iter(left)) / "data").iterdir())
    data.write_bytes(b"?")
    assert site.verdicts() == ["failed"]
    assert site.ship().changed and sorted(site.verdicts()) == ["failed", "ok"]


def test_what_was_hashed_at_the_source_is_not_even_transferred(site: Site) -> None:
    ids = delivered(site, 9000)
    an_hour_later(site)
    path = next(site.source.iterdir())
    path = path.rename(path.with_name("renamed.tar.gz"))
    source = {**site.args()["sources"][0], "hashes": {str(path): hashlib.sha256(path.read_bytes()).hexdigest()}}
    for _run in range(2):
        done = site.ship(sources=[source])
        assert not done.failed and not done.changed and done.bytes == 0 and sorted(site.published()) == ids
    assert not site.ship().changed
