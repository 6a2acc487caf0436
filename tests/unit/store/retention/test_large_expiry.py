# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A large expiry waits, and daily pruning never does."""

from __future__ import annotations

import time
from pathlib import Path
from typing import Any

import pytest
from many_backups import Filler, disk, golden
from store_runs import Result, module, prune

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import format_utc_time
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.expiry_hold import (
    apply_hold,
    judge_expiry,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.free_space import DiskSpace
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.large_expiry import (
    ExpiryRecord,
    StoredBackup,
    decide_hold,
    is_large_expiry,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.retention_policy import (
    RetentionItem,
    RetentionPolicy,
    plan_retention,
)

HOUR, DAY = 3600, 86400
T0 = 1798761600  # 1 January 2027


def draw(days: str, step: float = DAY) -> list[StoredBackup]:
    """One letter a day: x has expired, o stays, K is always kept."""
    return [StoredBackup(str(n), T0 + n * step, mark != "K", mark == "x") for n, mark in enumerate(days) if mark != " "]


@pytest.mark.parametrize(
    ("days", "with_new_settings", "as_routine"),
    [
        ("", False, False),
        ("xxxxxxxo", False, False),
        ("xxxxxxxxo", True, True),
        ("xxxxxxxxxKKKKKKKKKKKK", True, True),
        ("K          xxxo", False, False),
        ("xxxxxxxxooooooooo", False, False),
        ("xxxxxxxxoooooooo", True, True),
        ("o                    xxxxxxxxo", True, True),
        ("o                    xxxxxxxxooooooo", False, True),
        ("x         ooooo", True, False),
    ],
)
def test_what_is_large(days: str, with_new_settings: bool, as_routine: bool) -> None:
    backups = draw(days)[::-1]
    assert bool(decide_hold(backups, "new", ExpiryRecord("old"), [T0], is_suspended=False).held) == with_new_settings
    assert bool(decide_hold(backups, "old", ExpiryRecord("old"), [T0], is_suspended=False).held) == as_routine


def test_a_week_may_be_two_hours_longer() -> None:
    assert not is_large_expiry(draw("xo", 170 * HOUR), is_routine=False)
    assert is_large_expiry(draw("xo", 170 * HOUR + 1), is_routine=False)


HOLD = ExpiryRecord("slip", ("0",), 40 * DAY)


@pytest.mark.parametrize(
    ("days", "settings", "last", "day", "is_suspended", "expected"),
    [
        ("xxo", "slip", HOLD, 39, False, ("slip", ("0", "1"), 40 * DAY)),
        ("xxo", "slip", HOLD, 0, True, ("slip", ("0", "1"), 30 * DAY)),  # the clock was ahead
        ("x        o", "slip", HOLD, 40, False, ("slip", (), 0)),
        ("oo", "slip", HOLD, 40, False, ("slip", (), 0)),
        ("oo", "slip", HOLD, 40, True, HOLD),
        ("xo", "mended", HOLD, 39, False, ("mended", (), 0)),
        ("x        o", "another slip", HOLD, 39, False, ("another slip", ("0",), 69 * DAY)),
        ("oo", "slip", ExpiryRecord("good"), 0, True, ("", (), 0)),
        ("oo", "good", ExpiryRecord("good"), 0, True, ("good", (), 0)),
    ],
)
def test_the_next_run(
    days: str, settings: str, last: ExpiryRecord, day: int, is_suspended: bool, expected: Any
) -> None:
    assert decide_hold(draw(days), settings, last, [day * DAY], is_suspended=is_suspended) == expected


def build_items(*hours: float) -> list[RetentionItem]:
    return [
        RetentionItem(str(n), "ok", DiskSpace(10, 1), (T0 + hour * HOUR, T0 + hour * HOUR + n))
        for n, hour in enumerate(hours)
    ]


def judge(items: list[RetentionItem], **limits: Any) -> ExpiryRecord:
    policy = RetentionPolicy(**{"keep": 1, **limits})
    return judge_expiry(plan_retention(items, policy, T0, DiskSpace()), policy, ExpiryRecord(), T0)


def test_each_limit_is_a_setting_however_it_is_written() -> None:
    items = build_items(0)
    changes = [{}, {"keep": 2}, {"max_copies": 1}, {"max_age": 1}, {"keep_within": 1}, {"keep_history": {"daily": 1}}]
    assert len({judge(items, **change).settings for change in changes}) == len(changes)
    assert judge(items, keep_history={"daily": "1", "weekly": None}) == judge(items, keep_history={"daily": 1})
    assert judge(items, max_age=1).settings
    # Without a new backup, a run does not show what an age deletes.
    assert judge(build_items(-99), max_copies=1).settings and not judge(build_items(-99), max_age=1).settings


def test_failed_suspect_and_newest_backups_are_no_history() -> None:
    old, *recent = build_items(-900, -2, -1, 0)
    assert judge([old, *recent], max_copies=1).held == ("0", "1", "2")
    assert not judge([old._replace(suspect=True), *recent], max_copies=1).held
    assert not judge([old, recent[-1]], max_copies=1).held
    failed = old._replace(id="-", verdict="failed")
    assert judge([failed, old, *recent], max_copies=1).held == ("0", "1", "2")
    assert not judge(build_items(-171, -1, 0), max_copies=1).held


@pytest.mark.parametrize(
    ("free", "need_files", "going"),
    [((10, 1), 0, "0"), ((9, 9), 0, "02"), ((99, 0), 0, "02"), ((99, 0), 3, "024"), ((99, 0), 4, "0241")],
)
def test_room_is_taken_from_days_with_another_backup_first(free: tuple[int, int], need_files: int, going: str) -> None:
    items = build_items(-200, -100, -50, -49, -48.5, -23.5, -23.499, -2, 0)
    items[3] = items[3]._replace(times=(items[3].times[0], T0 - 30 * HOUR))
    for index in (4, 7):
        items[index] = items[index]._replace(suspect=True)
    policy = RetentionPolicy(keep=3, max_copies=3)
    plan = plan_retention(items, policy, T0, DiskSpace())
    hold = ExpiryRecord("", tuple("1234"))
    plan, record = apply_hold(plan, policy._replace(need_files=need_files), hold, DiskSpace(*free))
    assert "".join(plan.going) == going and set(record.held) == set("1234") - set(going)
    assert all([reason.code for reason in plan.reasons[name]] == ["COUNT", "SPACE"] for name in going[1:])
    assert all(reason.message for reasons in plan.reasons.values() for reason in reasons)
    assert all([reason.code for reason in plan.reasons[name]] == ["LARGE_EXPIRY"] for name in record.held)


def test_a_store_that_expects_no_backup_needs_no_room() -> None:
    items = [item._replace(size=DiskSpace()) for item in build_items(-1, 0)]
    policy, hold = RetentionPolicy(keep=1, max_copies=1, need=None), ExpiryRecord("", ("0",))
    assert apply_hold(plan_retention(items, policy, T0, DiskSpace()), policy, hold, DiskSpace())[1] == hold


@pytest.fixture
def filler(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Filler:
    """A golden backup, and much later twelve daily ones."""
    monkeypatch.setattr(time, "time", lambda: T0)
    made = Filler(tmp_path)
    made.publish(sealed=(golden(),), when=T0 - 40 * DAY)
    for day in range(-11, 1):
        made.publish(when=T0 + day * DAY)
    return made.close()


def prune_as_the_role(filler: Filler, **options: Any) -> Result:
    return prune(filler, **{"keep": 3, "max_age": 730, "hold_large_expiry": True, **options})


def set_clock(monkeypatch: pytest.MonkeyPatch, day: int) -> None:
    monkeypatch.setattr(time, "time", lambda: T0 + day * DAY)


def list_holds(filler: Filler, **options: Any) -> list[Result]:
    return [fact for fact in module("report_readiness", filler, **options).report.facts if fact.code == "LARGE_EXPIRY"]


def test_a_slip_is_held_and_told_and_costs_nothing_if_it_is_mended(filler: Filler) -> None:
    checked = prune_as_the_role(filler, check=True)
    assert not list_holds(filler)
    pruned = prune_as_the_role(filler)
    assert not pruned.changed and pruned.cautions == checked.cautions
    written = (filler.path / "expiry.json").stat().st_ino
    assert prune_as_the_role(filler) == pruned and (filler.path / "expiry.json").stat().st_ino == written
    (hold,) = pruned.cautions
    assert "9 expired backups until 31 Jan 2027" in hold.message
    table = module("backup_table", filler, keep=3, max_age=730).table
    history = "The backup history goes back 11 days, to 21 Dec 2026 (plus 1 older backup, back to 21 Nov 2026)."
    assert (
        hold.message in table[2] and table[3] == history and table[-2].endswith("large expiry on hold until 2027-01-31")
    )
    assert history in module("report_readiness", filler).lines
    assert [fact.state for fact in list_holds(filler)] == ["at_risk"]
    assert hold.message in str(module("drill", filler, id="one", state="begun", node="dr1").cautions)
    mended = prune_as_the_role(filler, max_age=730 * DAY)
    assert not mended.removed and not mended.cautions and not list_holds(filler)


def test_the_hold_ends_after_30_days(filler: Filler, monkeypatch: pytest.MonkeyPatch) -> None:
    prune_as_the_role(filler)
    for day, deleted in ((29, 0), (30, 11), (31, 1)):
        set_clock(monkeypatch, day)
        filler.publish(when=time.time())
        assert len(prune_as_the_role(filler.close()).removed) == deleted


@pytest.mark.parametrize("wrong_day", [365, -365])
@pytest.mark.parametrize("has_begun", [True, False], ids=["during the hold", "at its start"])
def test_a_run_with_a_wrong_clock_does_not_shorten_the_hold(
    filler: Filler, monkeypatch: pytest.MonkeyPatch, wrong_day: int, has_begun: bool
) -> None:
    for day in [0, wrong_day, 0] if has_begun else [wrong_day, 0]:
        set_clock(monkeypatch, day)
        assert not prune_as_the_role(filler, max_age=None, max_copies=3).removed
    for day, deleted in ((29, 0), (30, 11)):
        set_clock(monkeypatch, day)
        filler.publish(when=time.time())
        assert len(prune_as_the_role(filler.close(), max_age=None, max_copies=3).removed) == deleted


@pytest.mark.parametrize("wrong_day", [365, -365])
def test_a_backup_that_arrives_under_the_wrong_clock_does_not_confirm_it(
    filler: Filler, monkeypatch: pytest.MonkeyPatch, wrong_day: int
) -> None:
    prune_as_the_role(filler, max_age=None, max_copies=3)
    source = {"host": "h", "path": "p", "layout": "single", "key": "k", "hash": "none", "clock_skew": -wrong_day * DAY}
    filler.publish(when=T0, published_at=format_utc_time(T0 + wrong_day * DAY), source=source)
    filler.close()
    for day in (wrong_day, 0):
        set_clock(monkeypatch, day)
        assert not prune_as_the_role(filler, max_age=None, max_copies=3).removed


@pytest.mark.parametrize("days", [(0, -365, 0), (-365, 0)], ids=["during the hold", "at its start"])
def test_a_clock_under_which_nothing_expires_does_not_make_the_expiry_routine(days: tuple[int, ...]) -> None:
    """As a routine expiry, the loss of these three monthly backups would not be large."""
    items, policy = build_items(-2160, -1440, -720, -1, 0), RetentionPolicy(keep=1, max_age=60)
    record = ExpiryRecord()
    for day in days:
        now = T0 + day * DAY
        record = judge_expiry(plan_retention(items, policy, now, DiskSpace()), policy, record, now)
    assert (record.held, record.until) == (("0", "1", "2"), T0 + 30 * DAY)


@pytest.mark.parametrize("flaw", [{"suspect": True}, {"verdict": "failed"}])
def test_only_a_sound_backup_confirms_the_end_of_the_hold(flaw: dict[str, Any]) -> None:
    *items, last = build_items(-900, -2, -1, 0, 720)
    hold, policy, now = judge(items, max_copies=1), RetentionPolicy(keep=1, max_copies=1), T0 + 30 * DAY
    for newest, is_held in ((last._replace(**flaw), True), (last, False)):
        plan = plan_retention([*items, newest], policy, now, DiskSpace())
        assert bool(judge_expiry(plan, policy, hold, now).held) == is_held


def test_an_empty_store_has_no_hold() -> None:
    assert not judge([], max_copies=1).held


@pytest.mark.parametrize("way", [{"accept": ["LARGE_EXPIRY"]}, {"hold_large_expiry": None}])
def test_a_person_or_the_module_alone_deletes_at_once(filler: Filler, way: dict[str, Any]) -> None:
    prune_as_the_role(filler)
    assert prune_as_the_role(filler, **way).removed == filler.ids[1:10] and not list_holds(filler)


def test_a_damaged_record_deletes_nothing(filler: Filler) -> None:
    (filler.path / "expiry.json").write_text('{"until": 0}')
    assert not prune_as_the_role(filler, max_age=None, max_copies=3).removed and list_holds(filler)


@pytest.mark.parametrize(("need", "more_today", "deleted"), [(None, 0, 2), (0, 0, 1), (None, 3, 4)])
def test_a_full_store_takes_the_room_for_a_day(
    filler: Filler, monkeypatch: pytest.MonkeyPatch, need: int | None, more_today: int, deleted: int
) -> None:
    for _number in range(more_today):
        filler.publish(when=T0)
    disk(monkeypatch, 10 * len(filler.ids))
    pruned = prune_as_the_role(filler.close(), need=need)
    assert pruned.removed == filler.ids[1 : 1 + deleted] and f"{deleted} of them cannot be delayed" in pruned.summary
    assert not prune_as_the_role(filler, need=need).removed


def test_readiness_names_the_hold_of_the_second_store(filler: Filler) -> None:
    prune_as_the_role(filler)
    second = {
        "hosts": ["far1"],
        "newest": [{}],
        "failures": [""],
        "holds": [module("backup_table", filler, keep=1).holds],
    }
    (filler.path / "expiry.json").unlink()
    (fact,) = list_holds(filler, second_stores={**second, "group": "far"})
    assert fact.remedy.endswith("prune_backups -e dsm_store_group=far -e dsm_accept=LARGE_EXPIRY")
