# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The thinned history: who stands for a period, and that it only ever keeps more."""

from __future__ import annotations

import json
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest
from hypothesis import Phase, given, settings
from hypothesis import strategies as st
from many_backups import Filler
from store_runs import module, prune

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.expiry_hold import judge_expiry
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.free_space import DiskSpace
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.large_expiry import ExpiryRecord
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.retention_policy import (
    RetentionItem,
    RetentionPlan,
    RetentionPolicy,
    plan_retention,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import backup_size, value_checks

HOUR, DAY = 3600.0, 86400.0
#: A Monday at midnight
T0 = datetime(2025, 12, 29, tzinfo=UTC).timestamp()


def backups(*hours: float) -> list[RetentionItem]:
    """Return good backups that were taken so many hours after T0, and arrived in this order."""
    return [RetentionItem(f"{n:08}", "ok", DiskSpace(10, 1), (T0 + hour * HOUR,) * 2) for n, hour in enumerate(hours)]


def decide(items: list[RetentionItem], now: float = 1e4, need: int = 0, **history: int) -> RetentionPlan:
    policy = RetentionPolicy(keep=1, max_copies=1, need=need, keep_history=history)
    return plan_retention(items, policy, T0 + now * HOUR, DiskSpace(), may_make_room=True)


def kept(made: RetentionPlan) -> list[float]:
    """Return the hours of the backups that only the history keeps."""
    return [(one.times[0] - T0) / HOUR for one in made.items if made.reasons[one.id][0].code == "HISTORY"]


def test_the_first_backup_of_each_period_stays() -> None:
    items = backups(*range(0, 40 * 24, 12))
    assert kept(decide(items, daily=3)) == [37 * 24, 38 * 24, 39 * 24]
    assert kept(decide(items, weekly=9)) == [day * 24 for day in range(0, 40, 7)]  # the first week spans two years
    assert kept(decide(items, monthly=2)) == [3 * 24, 34 * 24]


@pytest.mark.parametrize(
    "flaw",
    [{"verdict": "failed"}, {"suspect": True}, {"part_of": "x"}, {"verdict": "unverified"}, {"complete": False}],
    ids=str,
)
def test_a_backup_with_a_flaw_gives_way_to_a_good_one(flaw: dict[str, Any]) -> None:
    items = backups(0, 1, 2, 24, 48)
    items[0] = items[0]._replace(**flaw)
    assert kept(decide(items, daily=3)) == [1, 24]


def test_a_period_without_a_sound_backup_does_not_count() -> None:
    first, failed, suspect, unverified, last = backups(0, 24, 48, 72, 96)
    flawed = [
        failed._replace(verdict="failed"),
        suspect._replace(suspect=True),
        unverified._replace(verdict="unverified"),
    ]
    assert kept(decide([first, *flawed, last], daily=3)) == [0, 72]


def test_a_late_delivery_replaces_nothing() -> None:
    there, newest, late = backups(5, 48, 1)
    assert kept(decide([late, there, newest], daily=2)) == [5]


def test_each_cluster_has_its_own_backup_of_a_period() -> None:
    items = [one._replace(cluster=name) for one, name in zip(backups(0, 24, 25, 30, 31, 48), "aaabbb", strict=False)]
    assert kept(decide(items, daily=2)) == [24, 30]


@pytest.mark.parametrize("now", [-1e6, 50, 1e6], ids=["clock in the past", "right clock", "clock years ahead"])
def test_a_wrong_clock_of_the_store_costs_no_history(now: float) -> None:
    assert kept(decide(backups(0, 1, 24, 25, 48, 49), now, daily=3)) == [0, 24, 48]


def test_backups_from_the_future_take_no_place() -> None:
    assert kept(decide(backups(0, 24, 9000, 9024, 1e12, 48), 50, daily=3))[:2] == [0, 24]


def test_an_override_deletes_days_before_months() -> None:
    items = backups(72, 96, 120, 121, 144)
    assert kept(decide(items, need=10, daily=9, monthly=1)) == [72, 96, 120]
    made = decide(items, need=20, daily=9, monthly=1)
    assert kept(made) == [72, 120] and made.in_the_way == [items[1]] and not any(made.missing)
    in_vain = decide(items, need=41, daily=9)
    assert kept(in_vain) == [72, 96, 120] and in_vain.missing.bytes == 31


COUNTS = st.dictionaries(st.sampled_from(["daily", "weekly", "monthly"]), st.integers(0, 6))
TIMES = st.integers(0, 70 * 4).map(lambda quarter: T0 + quarter * DAY / 4)
ITEMS = st.builds(
    RetentionItem("", "", DiskSpace(), (0, 0))._replace,
    id=st.integers(0, 99).map("{:08}".format),
    verdict=st.sampled_from(["ok", "ok", "ok", "unverified", "failed"]),
    size=st.builds(DiskSpace, st.integers(0, 20), st.integers(0, 2)),
    times=st.tuples(TIMES, TIMES),
    holds=st.sampled_from([(), (), (), (Problem("PINNED", ""),)]),
    suspect=st.sampled_from([False, False, False, True]),
    cluster=st.sampled_from("aab"),
)
POLICIES = st.builds(
    RetentionPolicy(keep=1)._replace,
    keep=st.integers(1, 2),
    max_copies=st.none() | st.integers(2, 5),
    max_age=st.none() | st.sampled_from([DAY, 20 * DAY]),
    fresh_within=st.sampled_from([DAY, 1e9]),
    need=st.integers(0, 60),
    need_files=st.integers(0, 3),
)


@settings(max_examples=200, phases=[Phase.generate])
@given(st.lists(ITEMS, min_size=4, max_size=14, unique_by=lambda item: item.id), POLICIES, COUNTS, TIMES)
def test_it_only_ever_keeps_more(
    items: list[RetentionItem], policy: RetentionPolicy, counts: dict[str, int], now: float
) -> None:
    without = plan_retention(items, policy, now, DiskSpace())
    made = plan_retention(items, policy._replace(keep_history=counts), now, DiskSpace())
    assert {name for name, one in made.going.items() if not one.is_dispensable} <= set(without.going)
    for_space = [one for name, one in made.going.items() if made.reasons[name][0].code == "SPACE"]
    assert all(one.verdict == "failed" or one.suspect for one in for_space)
    assert any(made.missing) or sum(one.size.bytes for one in made.going.values()) >= (policy.need or 0)


@pytest.mark.parametrize(("schedule", "step"), [("0 */6 * * *", 6), ("0 0 * * *", 24), ("0 0 * * 1", 168)])
def test_daily_runs_keep_what_one_late_run_would_and_what_check_setup_expects(schedule: str, step: int) -> None:
    counts = {"daily": 10, "weekly": 6, "monthly": 4}
    policy = RetentionPolicy(keep=3, max_copies=8, keep_history=counts)
    everything = backups(*range(0, 200 * 24, step))
    stored: list[RetentionItem] = []
    most = 0
    for item in everything:
        going = plan_retention([*stored, item], policy, item.times[0], DiskSpace()).going
        stored = [one for one in [*stored, item] if one.id not in going]
        most = max(most, len(stored))
    at_once = plan_retention(everything, policy, everything[-1].times[0], DiskSpace()).going
    assert stored == [one for one in everything if one.id not in at_once]
    known = {"dsm_max_copies": 8, "dsm_keep_history": counts, "schedule": schedule}
    assert most <= (backup_size.count_retained_backups(known, datetime.fromtimestamp(T0, UTC)) or 0) <= most + 3


@pytest.mark.parametrize("counts", [{"dayly": 7}, {"daily": -1}, {"daily": "7d"}, {"weekly": True}, {"monthly": 1.5}])
def test_wrong_counts_are_refused(counts: dict[str, Any]) -> None:
    assert [problem.code for problem in RetentionPolicy(keep=1, keep_history=counts).problems()] == ["BAD_POLICY"]
    assert [reason.is_hard for reason in value_checks.check_variable_value("dsm_keep_history", counts)] == [True]


@pytest.mark.parametrize("hours", [pytest.param(1, marks=pytest.mark.slow(reason="8,760 backups")), 24, 168, 720])
@pytest.mark.parametrize(
    "limits",
    [
        {"max_age": 28 * DAY},
        {"max_copies": 4},
        {"max_age": DAY, "keep_history": {"weekly": 2, "monthly": 1}},
        {"max_age": 2 * DAY, "keep_history": {"daily": 14, "weekly": 8, "monthly": 6}},
    ],
)
def test_a_year_of_daily_pruning_never_waits(hours: int, limits: dict[str, Any]) -> None:
    policy, record = RetentionPolicy(keep=3, **limits), ExpiryRecord()
    stored: list[RetentionItem] = []
    for hour in range(366 * 24):
        now = T0 + hour * HOUR
        if hour % hours == 0:
            stored.append(RetentionItem(f"{hour:08}", "ok", DiskSpace(), (now - hour**2 % 601,) * 2))
        if hour % 24 == 5:
            plan = plan_retention(stored, policy, now, DiskSpace())
            record = judge_expiry(plan, policy, record, now)
            assert not record.held, hour
            stored = [item for item in stored if item.id not in plan.going]


@pytest.fixture
def filler(tmp_path: Path) -> Filler:
    """Return a store with two backups of each of three days."""
    made = Filler(tmp_path)
    for hour in (1, 2, 25, 26, 49, 50):
        made.publish(sealed=(), when=T0 + hour * HOUR)
    return made.close()


POLICY: dict[str, Any] = {"keep": 1, "max_copies": 1, "keep_history": {"daily": "3", "weekly": 1}}


def test_the_store_is_thinned_and_the_table_says_why_each_backup_stays(filler: Filler) -> None:
    assert prune(filler, **POLICY).removed == [filler.ids[1], filler.ids[3]]
    remembered = filler.path / "retention.json"
    written = remembered.stat().st_ino
    assert not prune(filler, **POLICY).changed and remembered.stat().st_ino == written
    table = module("backup_table", filler, **POLICY).table
    assert table[-1].endswith("  daily history, weekly history") and table[-2].endswith("  daily history")
    prune(filler, keep=9)
    assert json.loads(remembered.read_text())["keep_history"] == {}


def test_unnoticed_damage_is_found_before_the_rest_of_its_day_goes(filler: Filler) -> None:
    (filler.backups / filler.ids[2] / "data" / "backup.bin").write_bytes(b"0123456789")
    refused = prune(filler, fails=True, **POLICY)
    assert refused.error_code == "CORRUPT" and refused.details.removed == [filler.ids[1]]


def test_the_history_is_not_deleted_for_space_without_an_override(
    filler: Filler, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(ClusterStore, "free", lambda _store: (0, 100))
    refused = prune(filler, need=30, fails=True, **POLICY)
    assert refused.error_code == "STORE_FULL" and refused.details.removed == [filler.ids[1], filler.ids[3]]
    assert prune(filler, need=10, accept=["STORE_FULL"], **POLICY).removed == [filler.ids[2]]
