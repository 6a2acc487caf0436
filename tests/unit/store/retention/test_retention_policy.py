# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Retention, rule by rule. Whole histories are in test_retention_histories.py."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.free_space import DiskSpace
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.retention_policy import (
    RetentionItem,
    RetentionPlan,
    RetentionPolicy,
    plan_retention,
)

T0 = 1_800_000_000.0
HOUR = 3600.0
DAY = 86400.0
FOREVER = 1e9
ONE = RetentionPolicy(keep=1, fresh_within=FOREVER)


def copies(*verdicts: str, step: float = HOUR, files: int = 0) -> list[RetentionItem]:
    """One copy an hour, numbered from 1; a verdict may carry the size: ``ok:7``."""
    made = []
    for number, text in enumerate(verdicts, 1):
        verdict, _colon, size = text.partition(":")
        when = T0 + number * step
        made.append(RetentionItem(f"b{number}", verdict, DiskSpace(int(size or 10), files), (when, when)))
    return made


def decide(
    items: list[RetentionItem], policy: RetentionPolicy, now: float = T0 + DAY, free: int = 0, free_files: int = 99
) -> RetentionPlan:
    """Plan as if an operator had allowed good backups to be deleted for space."""
    return plan_retention(items, policy, now, DiskSpace(free, free_files), may_make_room=True)


def went(made: RetentionPlan) -> dict[str, list[str]]:
    return {name: [reason.code for reason in made.reasons[name]] for name in made.going}


def stayed(made: RetentionPlan) -> dict[str, list[str]]:
    return {name: [reason.code for reason in why] for name, why in made.reasons.items() if name not in made.going}


# -- count and age -----------------------------------------------------------------------------------------------------


def test_sequence_decides_what_is_newer_not_time() -> None:
    items = copies("ok", "ok", "ok")
    items[0] = items[0]._replace(times=(T0 + 10 * DAY,) * 2)
    assert went(decide(items, ONE._replace(max_copies=1))) == {"b1": ["COUNT"], "b2": ["COUNT"]}


def test_count_rule_leaves_what_is_young() -> None:
    """A copy's age counts from the next publication: when b5 was published, b1 was three hours old and b2 two."""
    policy = ONE._replace(max_copies=1, keep_within=2 * HOUR)
    made = decide(copies("ok", "ok", "ok", "ok", "ok"), policy)
    assert went(made) == {"b1": ["COUNT"], "b2": ["COUNT"]}
    assert [made.ages[one.id] for one in made.items] == [3 * HOUR, 2 * HOUR, HOUR, 0.0, 0.0]


def test_age_rule() -> None:
    policy = ONE._replace(max_age=2 * HOUR)
    assert went(decide(copies("ok", "ok", "ok", "ok", "ok"), policy)) == {"b1": ["AGE"]}
    made = decide(copies("ok", "failed", "unverified", "ok", "ok", "ok"), policy)
    assert went(made) == {"b1": ["AGE"], "b2": ["AGE"]}
    assert went_message(made, "b2") == "more than 7200 s older than the newest verified copy"


def went_message(made: RetentionPlan, name: str) -> str:
    return made.reasons[name][0].message


def test_only_verified_copies_count_as_newer() -> None:
    policy = ONE._replace(keep=2, max_copies=2, max_age=HOUR)
    made = decide(
        copies("ok", "ok", "unverified", "failed", "failed", "unverified", "ok", "unverified", "failed"), policy
    )
    assert went(made) == {"b1": ["COUNT", "AGE"]}
    codes = ["FLOOR", *["FEW_VERIFIED"] * 4, "FLOOR", "UNVERIFIED", "NEWEST"]
    assert stayed(made) == {f"b{number}": [code] for number, code in enumerate(codes, 2)}


def test_failed_copies_wait_for_repair_and_then_go() -> None:
    items = copies("ok", "failed", "ok", "ok", "ok")
    assert went(decide(items, ONE._replace(failed_grace=2 * HOUR))) == {}
    made = decide(items, ONE._replace(failed_grace=2 * HOUR - 1))
    assert went(made) == {"b2": ["FAILED"]}
    assert "at least 1 newer verified" in went_message(made, "b2")
    assert went(decide(items, ONE._replace(keep=4, failed_grace=0.0))) == {}


# -- the freeze --------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("days", [0, 3, 30, 400])
def test_nothing_grows_older_during_an_outage(days: int) -> None:
    policy = RetentionPolicy(keep=1, max_age=3 * HOUR, failed_grace=3 * HOUR)
    items = copies("failed", "ok", "ok", "ok")
    made = decide(items, policy, now=T0 + 4 * HOUR + days * DAY)
    assert went(made) == {}
    assert bool(made.frozen) is (days > 3)
    if made.frozen:
        assert (
            made.frozen
            == "no new backup has been verified since 2027-01-15T12:00:00Z (according to the slowest clock involved)"
        )
        assert stayed(made) == {"b1": ["FROZEN"], "b2": ["FROZEN"], "b3": ["FROZEN"], "b4": ["FLOOR"]}


def test_frozen_is_said_when_a_policy_became_stricter_during_an_outage() -> None:
    items = copies("ok", "ok", "ok", "failed", "ok")
    policy = RetentionPolicy(keep=1, max_age=HOUR, failed_grace=0.0, max_copies=3)
    assert went(decide(items, policy, now=T0 + 5 * HOUR + 259_200)) == {"b1": ["COUNT", "AGE"], "b2": ["AGE"]}
    assert went(decide(items, policy, now=T0 + 5 * HOUR + 259_201)) == {"b1": ["COUNT"]}


# -- clocks ------------------------------------------------------------------------------------------------------------


def steady(count: int = 40, step: float = DAY) -> list[RetentionItem]:
    return copies(*["ok"] * count, step=step)


MONTH = RetentionPolicy(keep=3, max_age=30 * DAY)


def test_a_slow_clock_without_a_second_witness_ages_nothing() -> None:
    """The date of one publication is too early, but no copy counts as older than it is."""
    items = steady(34)
    items[3] = items[3]._replace(times=(T0 + 1.5 * DAY,) * 2)
    made = decide(items, MONTH, now=T0 + 34 * DAY)
    assert set(went(made)) == {"b1", "b2", "b3"}
    assert all(age <= (34 - int(name[1:])) * DAY for name, age in made.ages.items())


def test_a_date_in_the_far_future_keeps_one_copy_and_stops_nothing_else() -> None:
    items = steady()
    items[1] = items[1]._replace(times=(T0 + 9999 * DAY,) * 2)
    made = decide(items, MONTH, now=T0 + 40 * DAY)
    assert set(went(made)) == {"b1", *(f"b{number}" for number in range(3, 9))}
    assert went(decide(items, MONTH._replace(max_copies=30), now=T0 + 40 * DAY))["b2"] == ["COUNT"]


# -- room for the next backup ------------------------------------------------------------------------------------------


def test_surplus_goes_when_space_is_missing_failed_first_then_the_oldest() -> None:
    items = copies("ok", "ok", "failed", "ok", "ok", "ok")
    policy = ONE._replace(keep=2, need=25)
    assert went(decide(items, policy, free=25)) == {}
    assert went_message(decide(items, policy._replace(need=1)), "b3").startswith("the next backup needs 1 bytes more")
    assert went(decide(items, policy, free=24)) == {"b3": ["SPACE"]}
    assert list(went(decide(items, policy, free=15))) == ["b3"]
    made = decide(items, policy, free=14)
    assert list(went(made)) == ["b3", "b1"] and made.missing.bytes == 0
    assert "needs 11 bytes more" in went_message(made, "b3") and went_message(made, "b1") == went_message(made, "b3")


def test_inodes_are_made_free_as_bytes_are() -> None:
    items = copies("ok", "ok", "failed", "ok", "ok", files=5)
    policy = ONE._replace(keep=2, need_files=12)
    assert went(decide(items, policy)) == {} == went(decide(items, policy, free_files=12))
    made = decide(items, policy, free_files=5)
    assert list(went(made)) == ["b3", "b1"] and made.missing == (0, 0)
    assert "needs 7 inodes more" in went_message(made, "b1")
    made = decide(items, policy._replace(need=5), free_files=11)
    assert list(went(made)) == ["b3"] and "needs 5 bytes and 1 inodes more" in went_message(made, "b3")
    assert list(went(decide(items, policy._replace(need=25), free_files=11))) == ["b3", "b1", "b2"]
    made = decide(items, policy._replace(need_files=16, need=10), free_files=0)
    assert went(made) == {} and made.missing == (10, 16)
    made = decide(items, policy._replace(need_files=1, need=31), free_files=0)
    assert went(made) == {} and made.missing == (31, 1)
    # A copy stays if deleting it would free nothing that is missing.
    bare = copies("ok:0", "ok", "ok", "ok")
    assert list(went(decide([bare[0]._replace(size=DiskSpace(0, 9)), *bare[1:]], ONE._replace(need=10)))) == ["b2"]
    assert list(
        went(
            decide(
                [bare[0], bare[1]._replace(size=DiskSpace(10, 1)), *bare[2:]], ONE._replace(need_files=1), free_files=0
            )
        )
    ) == ["b2"]
    # Small copies are spared if a later one alone frees enough.
    mixed = copies("ok", "ok", "ok", files=1)
    mixed += [item._replace(id=f"c{item.id[1]}", size=DiskSpace(10, 50)) for item in copies("ok", "ok")]
    assert list(went(decide(mixed, ONE._replace(need_files=40), free_files=0))) == ["c1"]
    assert list(went(decide(mixed, ONE._replace(need_files=51), free_files=0))) == ["b1", "c1"]
    by_rule = decide(items, policy._replace(max_copies=3, need_files=5), free_files=0)
    assert went(by_rule) == {"b1": ["COUNT"]}


def test_empty_remains_make_no_room() -> None:
    assert went(decide(copies("failed:0", "ok:1", "ok"), ONE._replace(need=1))) == {"b2": ["SPACE"]}


# -- next expiry -------------------------------------------------------------------------------------------------------


def test_next_expiry() -> None:
    items = copies("ok", "ok", "ok", "ok")
    now = T0 + 5 * HOUR
    policy = ONE._replace(max_age=DAY)
    assert decide(items, policy, now=now).next_expiry == now + DAY - 2 * HOUR
    held = [items[0]._replace(holds=(Problem("PINNED", "x"),)), *items[1:]]
    assert decide(held, policy, now=now).next_expiry == now + DAY - HOUR
    assert decide(items, ONE, now=now).next_expiry is None
    assert decide(items, policy._replace(fresh_within=0.0), now=now).next_expiry is None
    assert decide([], policy, now=now).next_expiry is None
    assert decide(copies("ok", "ok", "ok"), policy._replace(keep=3, max_age=HOUR / 2), now=now).next_expiry == now
