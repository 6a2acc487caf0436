# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Retention over whole histories of a store: all short ones, and 20,000 random ones (``HISTORIES=n``: n of them).

:class:`Store` is a model: copies arrive, fail, are pinned, read, released and purged, while clocks jump, no backup
arrives for 400 days, or other data fills the disk for 30 days. :meth:`Store.purge` checks after every purge that
retention has kept its guarantees.
"""

from __future__ import annotations

import os
import random
from collections.abc import Callable
from typing import NamedTuple

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.backup_status import BackupEntry
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.node_compatibility import (
    BackupNodePair,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention import retention_policy
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.free_space import DiskSpace
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.needed_backups import (
    list_needed_backups,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.reasons_to_keep import (
    read_backups_from_manifests,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.retention_policy import (
    RetentionPlan,
    RetentionPolicy,
)

HISTORIES = int(os.environ.get("HISTORIES", "20000"))
CHUNKS = 8
DAY = 86400.0
SIZE = 10
PINNED = (Problem("PINNED", "somebody wants it"),)


class Item(NamedTuple):
    """A copy, with the times of its publication by the store's clock and by the right one."""

    id: str
    sequence: int
    verdict: str
    times: tuple[float, float]
    kind: str
    holds: tuple[Problem, ...] = ()
    released: bool = False


class Store:
    """A disk with space for ``capacity`` copies of equal size. ``time`` is right, the clock is off by ``wrong``."""

    def __init__(self, policy: RetentionPolicy, capacity: int = 1000) -> None:
        self.policy = policy
        self.capacity = capacity * SIZE
        self.copies: list[Item] = []
        self.sequence = 0
        self.time = 1_800_000_000.0
        self.wrong = 0.0
        self.foreign = 0
        self.member = False

    @property
    def free(self) -> int:
        return self.capacity - self.foreign - SIZE * len(self.copies)

    def land(self, verdict: str = "ok") -> bool:
        """A backup arrives an hour later, if there is space for it."""
        self.time += 3600
        if self.free < SIZE:
            return False
        self.sequence += 1
        times, kind = (self.time + self.wrong, self.time), "golden" if self.member else "presumed"
        self.copies.append(Item(f"{self.sequence:08d}", self.sequence, verdict, times, kind))
        return True

    def change(self, index: int, **facts: object) -> None:
        if self.copies:
            index %= len(self.copies)
            self.copies[index] = self.copies[index]._replace(**facts)  # type: ignore[arg-type]

    def planned(self, copies: list[Item], policy: RetentionPolicy, now: float) -> RetentionPlan:
        entries = [
            BackupEntry(one.id, "", None, [], verdict=one.verdict, pairs=[BackupNodePair("dr1", one.kind, ())])
            for one in copies
        ]
        needed = {
            one.name: PINNED
            for one in (one for one, _target in list_needed_backups(read_backups_from_manifests(entries)[::-1]))
        }
        items = []
        for one in copies:
            holds = PINNED if one.kind == "golden" and not (one.released or self.member) else one.holds
            items.append(
                retention_policy.RetentionItem(
                    one.id, one.verdict, DiskSpace(SIZE), one.times, holds, needed=needed.get(one.id, ())
                )
            )
        return retention_policy.plan_retention(items, policy, now, DiskSpace(self.free), may_make_room=True)

    def bound(self) -> set[str]:
        """Ids of the copies that no rule may delete, computed independently of the product."""
        bound = set()
        ranks = {"ok": 0, "unverified": 1, "failed": 2}
        newest = [0, 0, 0]  # verified, not failed, any
        pairs: dict[bool, tuple[int, int, str]] = {}
        for item in self.copies[::-1]:
            rank = ranks[item.verdict]
            for chosen in range(rank, 3):
                if newest[chosen] < self.policy.keep:
                    bound.add(item.id)
                newest[chosen] += 1
            sure = item.kind != "presumed"
            if item.holds or (sure and not item.released and not self.member):
                bound.add(item.id)
            if rank < 2 and pairs.get(sure, (2,))[0] == 2:
                bound.add(item.id)
            pairs[sure] = min(pairs.get(sure, (9, 0, "")), (rank, -item.sequence, item.id))
        return bound | {found for _rank, _sequence, found in pairs.values()}

    def purge(self, need: int = 0) -> RetentionPlan:
        """Compute a plan, check all guarantees, and delete the copies."""
        made = self.planned(self.copies, self.policy._replace(need=need), self.time + self.wrong)
        going = set(made.going)
        left = [item for item in self.copies if item.id not in going]
        good = [item for item in self.copies if item.verdict == "ok"]
        # ``keep`` verified copies stay, and all that are pinned, being read, golden or the last that a node can open
        good_left = [item for item in left if item.verdict == "ok"]
        assert len(good_left) >= min(self.policy.keep, len(good))
        bound = self.bound()
        assert not bound & going
        # without a recent verified copy, nothing is deleted by age; without any, copies are only deleted for space
        now = self.time + self.wrong
        assert bool(made.frozen) == (not good or now - min(good[-1].times) > self.policy.fresh_within)
        codes = {reason.code for name in going for reason in made.reasons[name]}
        assert not (made.frozen and codes & {"AGE", "FAILED"})
        assert not (not good and codes - {"SPACE"})
        # wrong clocks never delete more than right ones
        if not need and (self.wrong or any(item.times[0] != item.times[1] for item in self.copies)):
            right = [item._replace(times=(item.times[1],) * 2) for item in self.copies]
            policy = self.policy._replace(fresh_within=1e12)
            assert going <= set(self.planned(right, policy, self.time).going)
        self.copies = left
        # space is only reported as missing if deleting all unprotected copies would not be enough
        if need:
            missing = max(0, need - self.free)
            surplus = [item for item in left if item.id not in bound]
            assert made.missing.bytes == missing
            assert not missing or missing > SIZE * len(surplus)
        # a second purge deletes nothing, now or 400 days later
        if self.wrong >= 0 and not self.member and self.sequence % 4 == 0:
            now = self.time + self.wrong + (400 * DAY if self.sequence % 8 else 0)
            assert not self.planned(left, self.policy, now).going
        return made


def fill(store: Store) -> None:
    """Other data fills the disk, and no backup arrives for 30 days."""
    store.foreign += max(0, store.free)
    store.time += 30 * DAY


EVENTS: dict[str, Callable[[Store], object]] = {
    "ok": lambda store: store.land(),
    "fail": lambda store: setattr(store, "time", store.time + 3600),
    "unverified": lambda store: store.land("unverified"),
    "lands broken": lambda store: store.land("failed"),
    "newest rots": lambda store: store.change(-1, verdict="failed"),
    "oldest rots": lambda store: store.change(0, verdict="failed"),
    "verified late": lambda store: store.change(-1, verdict="ok"),
    "pin oldest": lambda store: store.change(0, holds=PINNED),
    "unpin oldest": lambda store: store.change(0, holds=()),
    "read second": lambda store: store.change(1, holds=PINNED),
    "release oldest": lambda store: store.change(0, released=True),
    "join": lambda store: setattr(store, "member", True),
    "leave": lambda store: setattr(store, "member", False),
    "purge": lambda store: store.purge(),
    "purge for room": lambda store: store.purge(SIZE),
    "clock ahead": lambda store: setattr(store, "wrong", DAY),
    "clock behind": lambda store: setattr(store, "wrong", -DAY),
    "clock right": lambda store: setattr(store, "wrong", 0.0),
    "a day": lambda store: setattr(store, "time", store.time + DAY),
    "outage of 400 days": lambda store: setattr(store, "time", store.time + 400 * DAY),
    "others fill the disk for 30 days": fill,
    "others leave": lambda store: setattr(store, "foreign", 0),
}
#: Events for test_all_short_histories(), one for each case that the rules distinguish, and the longest history.
SHORT = (
    "ok",
    "unverified",
    "lands broken",
    "newest rots",
    "oldest rots",
    "pin oldest",
    "unpin oldest",
    "join",
    "leave",
    "purge",
    "purge for room",
    "clock ahead",
    "clock behind",
    "outage of 400 days",
    "others fill the disk for 30 days",
)
DEPTH = 5


def policies(random_: random.Random) -> RetentionPolicy:
    keep = random_.choice((1, 1, 2, 3))
    return RetentionPolicy(
        keep=keep,
        max_copies=random_.choice((None, keep, keep + 1, keep + 3)),
        max_age=random_.choice((None, 1800.0, 5000.0, DAY, 30 * DAY)),
        keep_within=random_.choice((0.0, 0.0, 7200.0)),
        failed_grace=random_.choice((0.0, 7200.0, 7 * DAY)),
        fresh_within=random_.choice((3600.0, 3 * DAY)),
    )


@pytest.mark.parametrize("chunk", range(CHUNKS))
def test_random_histories_keep_k_verified_copies_and_never_lock_up(chunk: int) -> None:
    names = [*EVENTS, "ok", "ok", "ok", "ok", "purge"]
    for seed in range(chunk, HISTORIES, CHUNKS):
        random_ = random.Random(seed)
        store = Store(policies(random_), capacity=random_.choice((4, 8, 1000)))
        for _index in range(random_.randrange(1, 4)):
            store.land()
        for name in random_.choices(names, k=random_.randrange(4, 12)):
            EVENTS[name](store)
        store.purge(SIZE if seed % 2 else 0)


class State(NamedTuple):
    """The complete state of a store: equal states have the same future."""

    copies: tuple[Item, ...]
    sequence: int
    time: float
    wrong: float
    foreign: int
    member: bool


def state_of(store: Store) -> State:
    return State(tuple(store.copies), store.sequence, store.time, store.wrong, store.foreign, store.member)


def put_back(store: Store, state: State) -> None:
    store.copies = list(state.copies)
    store.sequence, store.time, store.wrong = state.sequence, state.time, state.wrong
    store.foreign, store.member = state.foreign, state.member


@pytest.mark.slow(reason="tries every short history")
@pytest.mark.parametrize("start", [0, 3])
@pytest.mark.parametrize("keep", [1, 2])
@pytest.mark.parametrize("max_copies", [None, 2])
def test_all_short_histories(keep: int, max_copies: int | None, start: int) -> None:
    """Every history of up to five events (``SHORT``), of an empty store and of one with three verified copies.

    Histories that lead to the same state are merged. At the end, each state is purged on a full disk, with and without
    a need for space.
    """
    store = Store(RetentionPolicy(keep=keep, max_copies=max_copies, max_age=5000.0, failed_grace=0.0))
    for _index in range(start):
        store.land()
    newest = [state_of(store)]
    known = set(newest)
    purged = set()
    again = 0
    for _event in range(DEPTH):
        reached = []
        for state in newest:
            for name in SHORT:
                put_back(store, state)
                EVENTS[name](store)
                after = state_of(store)
                removed = len(after.copies) < len(state.copies)
                again += removed and state in purged
                if removed or state in purged:
                    purged.add(after)
                if after not in known:
                    known.add(after)
                    reached.append(after)
        newest = reached
    for state in known:
        for need in (0, SIZE):
            put_back(store, state)
            store.foreign = store.capacity - SIZE * len(store.copies)
            store.purge(need)
    # Enough different states were reached, also after one and several purges.
    assert len(known) > 11_000
    assert not start or (len(purged) > 3_000 and again > 100)
