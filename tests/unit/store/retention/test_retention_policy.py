# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Retention, rule by rule. Whole histories are in test_retention_histories.py."""

from __future__ import annotations

import math
from typing import Any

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
    made = plan_retention(items, policy, now, DiskSpace(free, free_files), may_make_room=True)
    assert all(made.reasons[item.id] and all(reason.message for reason in made.reasons[item.id]) for item in items)
    return made


def alter(items: list[RetentionItem], **changes: dict[str, Any]) -> list[RetentionItem]:
    """Return the items with other properties for some IDs."""
    return [item._replace(**changes.get(item.id, {})) for item in items]


def went(made: RetentionPlan) -> dict[str, list[str]]:
    return {name: [reason.code for reason in made.reasons[name]] for name in made.going}


def stayed(made: RetentionPlan) -> dict[str, list[str]]:
    return {name: [reason.code for reason in why] for name, why in made.reasons.items() if name not in made.going}


PINNED = {"holds": (Problem("PINNED", "a pin"),)}
NEEDED = {"needed": (Problem("NEWEST", "the newest"), Problem("LAST_PAIR", "a node needs it"))}
FAILED, UNVERIFIED = {"verdict": "failed"}, {"verdict": "unverified"}
SUSPECT, INCOMPLETE = {"suspect": True}, {"complete": False}
DUPLICATE, FRAGMENT = {"copy_of": "b9"}, {"part_of": "b9"}


# -- the policy --------------------------------------------------------------------------------------------------------

AMOUNTS = ("keep_within", "failed_grace", "fresh_within", "need", "need_files", "headroom", "incoming_grace")


@pytest.mark.parametrize(
    "limits", [{"max_copies": 1}, {"max_age": 0.5}, {"need": None}, dict.fromkeys(AMOUNTS, 0)], ids=str
)
def test_the_lowest_limits_are_valid(limits: dict[str, Any]) -> None:
    assert not list(ONE._replace(**limits).problems())


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("keep", 0),
        ("max_copies", 0),
        *(("max_age", value) for value in (0, math.inf, math.nan)),
        *((name, -1) for name in AMOUNTS),
        ("headroom", math.inf),
        ("keep_history", {"daily": -1}),
    ],
)
def test_an_invalid_limit_is_reported_by_name(name: str, value: Any) -> None:
    (problem,) = ONE._replace(**{name: value}).problems()
    assert problem.code == ("KEEP_NOTHING" if name == "keep" else "BAD_POLICY") and name in problem.message.split()


# -- what counts, and what is always kept ------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("flaw", "is_sound", "is_dispensable", "code"),
    [
        (FAILED, False, True, "WANTED"),
        (SUSPECT, False, True, "SUSPECT"),
        (DUPLICATE, False, True, "COPY"),
        (FRAGMENT, False, False, "COPY"),
        (FRAGMENT | SUSPECT, False, True, "SUSPECT"),
        (UNVERIFIED, True, False, "WANTED"),
        (INCOMPLETE, True, False, "WANTED"),
    ],
)
def test_a_flawed_copy_does_not_count(flaw: dict[str, Any], is_sound: bool, is_dispensable: bool, code: str) -> None:
    items = alter(copies("ok", "ok", "ok"), b2=flaw)
    assert (items[1].is_sound, items[1].is_dispensable) == (is_sound, is_dispensable)
    assert stayed(decide(items, ONE._replace(max_copies=2))) == {"b1": ["WANTED"], "b2": [code], "b3": ["FLOOR"]}


@pytest.mark.parametrize(
    ("flaw", "code"),
    [
        (INCOMPLETE, "FLOOR"),
        (UNVERIFIED, "UNVERIFIED"),
        (FAILED, "NEWEST"),
        (FRAGMENT, "NEWEST"),
        (FRAGMENT | UNVERIFIED, "COPY"),
        (DUPLICATE, "COPY"),
        (SUSPECT, "SUSPECT"),
    ],
)
def test_a_flawed_newest_copy_does_not_displace_a_good_one(flaw: dict[str, Any], code: str) -> None:
    made = decide(alter(copies("ok", "ok", "ok"), b3=flaw), ONE._replace(max_copies=1))
    assert stayed(made) == {"b2": ["FLOOR"], "b3": [code]}
    assert made.always_kept == ({"b2"} if code == "COPY" else {"b2", "b3"})


@pytest.mark.parametrize("flaw", [SUSPECT, DUPLICATE, FRAGMENT])
def test_only_distinct_whole_backups_displace_an_unverified_one(flaw: dict[str, Any]) -> None:
    assert stayed(decide(alter(copies("unverified", "unverified"), b2=flaw), ONE))["b1"] == ["UNVERIFIED"]


def test_identical_unverified_copies_take_one_place() -> None:
    items = alter(copies(*["unverified"] * 4), b3={"content": "same"}, b4={"content": "same"})
    assert decide(items, ONE._replace(keep=2)).always_kept == {"b2", "b3", "b4"}


def test_pinned_and_needed_copies_do_not_expire() -> None:
    items = alter(copies(*["ok"] * 5), b1=PINNED, b2=NEEDED, b3=PINNED | NEEDED)
    made = decide(items, ONE._replace(max_copies=1))
    codes = {"b1": ["PINNED"], "b2": ["NEWEST", "LAST_PAIR"], "b3": ["PINNED", "LAST_PAIR"], "b5": ["FLOOR"]}
    assert stayed(made) == codes and made.always_kept == set(codes)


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


def test_nothing_has_an_age_without_a_verified_copy() -> None:
    made = decide(copies("failed", "unverified", "unverified"), ONE._replace(max_age=1.0, failed_grace=0.0))
    assert made.frozen and not made.ages and not made.going


# -- clocks ------------------------------------------------------------------------------------------------------------


def steady(count: int = 40, step: float = DAY) -> list[RetentionItem]:
    return copies(*["ok"] * count, step=step)


MONTH = RetentionPolicy(keep=3, max_age=30 * DAY)


def test_a_slow_clock_without_a_second_peer_ages_nothing() -> None:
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


def list_ages(items: list[RetentionItem], now: float = T0 + DAY) -> list[float]:
    """Return the ages in hours, oldest first."""
    ages = decide(items, ONE, now).ages
    return [ages[item.id] / HOUR for item in items]


def at(by_store: float, by_source: float) -> dict[str, Any]:
    return {"times": (T0 + by_store * HOUR, T0 + by_source * HOUR)}


def test_ages_are_the_lowest_that_any_clock_allows() -> None:
    items = copies("ok", "ok", "ok", "ok")
    assert list_ages(items, now=T0 + 3 * HOUR) == [1, 0, -1, -1]
    assert list_ages(alter(items, b2=at(2, 2.5)))[0] == 1.5
    assert list_ages(alter(items, b4=at(4, 3.5)))[0] == 1.5


def test_only_a_verified_copy_makes_the_others_older() -> None:
    assert list_ages(copies("ok", "ok", "ok", "unverified"))[0] == 1


def test_a_suspect_copy_supersedes_nothing_and_ages_from_its_own_time() -> None:
    assert list_ages(alter(copies("ok", "ok", "ok", "ok"), b2=SUSPECT | at(2, 2.5))) == [1, 1.5, 0, 0]


def test_a_copy_is_not_superseded_by_its_duplicate() -> None:
    same = {"content": "same", **at(2, 2)}
    items = alter(copies("ok", "ok", "ok", "ok", "ok"), b1={"content": "other"}, b2=same, b3=same)
    assert list_ages(items) == [3, 1, 1, 0, 0]


# -- the history -------------------------------------------------------------------------------------------------------

#: T0 is 08:00 on a Friday.
DAILY = ONE._replace(max_copies=1, keep_history={"daily": 9})


@pytest.mark.parametrize(
    ("changes", "kept"),
    [
        ({}, ["b1"]),
        ({"b1": at(1, -DAY / HOUR)}, ["b1"]),
        ({"b1": {"cluster": "other"}}, ["b1", "b2"]),
        ({"b1": INCOMPLETE}, ["b2"]),
        ({"b1": UNVERIFIED, "b2": INCOMPLETE}, ["b2"]),
        ({"b1": FAILED, "b2": SUSPECT}, []),
    ],
)
def test_the_first_of_the_best_copies_represents_a_day(changes: dict[str, Any], kept: list[str]) -> None:
    made = decide(alter(copies("ok", "ok", "ok"), b3=at(24, 24), **changes), DAILY)
    assert sorted(name for name, codes in stayed(made).items() if codes == ["HISTORY"]) == kept


def test_a_copy_stands_in_only_if_it_stays_and_others_of_its_period_go() -> None:
    items = alter(copies("ok", "ok", "ok", "ok"), b3=at(24, 24), b4=at(48, 48))
    assert decide(items, DAILY, T0 + 2 * DAY).standing_in == {"b1"}
    assert not decide(items, DAILY._replace(need=20), T0 + 2 * DAY).standing_in


def test_a_copy_that_represents_several_periods_is_given_up_last() -> None:
    items = copies("ok", "ok", "ok", step=HOUR * 20)
    policy = DAILY._replace(keep_history={"daily": 9, "monthly": 1})
    assert stayed(decide(items, policy._replace(need=10), T0 + 3 * DAY)) == {"b1": ["HISTORY"] * 2, "b3": ["FLOOR"]}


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


def test_the_least_valuable_copies_make_room_first() -> None:
    items = alter(copies(*["ok"] * 7), b3=FRAGMENT, b4=SUSPECT, b5=DUPLICATE, b6=FAILED)
    order = ["b6", "b5", "b4", "b3", "b2", "b1"]  # b1 represents the day
    for count in range(len(order) + 1):
        made = decide(items, ONE._replace(need=10 * count, keep_history={"daily": 9}))
        assert set(made.going) == set(order[:count])


@pytest.mark.parametrize(
    ("need", "going", "in_the_way", "missing"), [(None, [], [], 0), (10, ["b2"], [], 0), (11, [], ["b1"], 11)]
)
def test_a_good_copy_makes_room_only_with_consent(
    need: int | None, going: list[str], in_the_way: list[str], missing: int
) -> None:
    made = plan_retention(copies("ok", "failed", "ok"), ONE._replace(need=need), T0 + DAY, DiskSpace())
    assert (list(made.going), [item.id for item in made.in_the_way], made.missing.bytes) == (going, in_the_way, missing)


def test_a_failed_copy_goes_even_if_a_larger_good_one_frees_enough() -> None:
    assert list(decide(copies("ok:20", "failed:1", "ok"), ONE._replace(need=5)).going) == ["b2", "b1"]


def test_a_failed_copy_without_files_frees_no_inodes() -> None:
    items = alter(copies("failed", "ok", "ok"), b2={"size": DiskSpace(10, 1)})
    assert list(decide(items, ONE._replace(need_files=1), free_files=0).going) == ["b2"]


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


def test_next_expiry_ignores_copies_that_go_now_or_never() -> None:
    items, policy, now = copies("ok", "ok", "ok", "ok"), ONE._replace(max_age=DAY), T0 + 5 * HOUR
    of_b2 = now + DAY - HOUR
    assert decide(alter(items, b1=NEEDED), policy, now).next_expiry == of_b2
    assert decide(items, policy._replace(need=10), now).next_expiry == of_b2
    assert decide(items, policy._replace(keep_history={"daily": 1}), now).next_expiry == of_b2
    assert decide(alter(items[:1], b1=PINNED), policy, now).next_expiry is None
