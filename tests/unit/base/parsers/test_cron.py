# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of schedules of Kubernetes cron jobs. The expected times were compared with robfig/cron 3.0.1."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.cron import (
    CronError,
    parse_cron_schedule,
)


def at(text: str) -> datetime:
    return datetime.fromisoformat(text).replace(tzinfo=UTC)


@pytest.mark.parametrize(
    ("schedule", "moment", "following"),
    [
        ("10 * * * *", "2026-11-22 00:09:59", "2026-11-22 00:10"),
        ("10 * * * *", "2026-11-22 00:10:00", "2026-11-22 01:10"),
        ("*/15 0-2 * * *", "2026-11-22 02:45:00", "2026-11-23 00:00"),
        ("0 0 29 2 *", "2026-11-22 00:00:00", "2028-02-29 00:00"),
        ("30 4 1,15 * 5", "2026-11-22 00:00:00", "2026-11-27 04:30"),
        ("30 4 15 * *", "2026-11-22 00:00:00", "2026-12-15 04:30"),
        ("0 12 * jan mon-fri", "2026-11-22 00:00:00", "2027-01-01 12:00"),
        ("0 12 */2 * mon", "2026-11-22 00:00:00", "2026-11-23 12:00"),
        ("5/20 * * * ?", "2026-11-22 00:26:00", "2026-11-22 00:45"),
        ("59 23 31 12 *", "2026-12-31 23:59:00", "2027-12-31 23:59"),
        ("*/60 * * * *", "2026-11-22 00:26:00", "2026-11-22 01:00"),
        ("0 */24 * * *", "2026-11-22 00:26:00", "2026-11-23 00:00"),
        ("1,,2 * * * *", "2026-11-22 00:01:00", "2026-11-22 00:02"),
        ("0 2 */1 * 1", "2026-11-22 00:00:00", "2026-11-23 02:00"),
        ("0 2 */2 * 1", "2026-11-22 00:00:00", "2026-11-23 02:00"),
        ("0 2 */2 * 1", "2026-11-23 03:00:00", "2026-11-25 02:00"),
        ("0 2 1-31 * 1", "2026-11-24 00:00:00", "2026-11-24 02:00"),
        ("0 2 13 * */1", "2026-11-22 00:00:00", "2026-12-13 02:00"),
        ("@hourly", "2026-11-22 00:26:00", "2026-11-22 01:00"),
        ("@daily", "2026-11-22 00:26:00", "2026-11-23 00:00"),
        ("@midnight", "2026-11-22 00:26:00", "2026-11-23 00:00"),
        ("@weekly", "2026-11-23 00:26:00", "2026-11-29 00:00"),
        ("@monthly", "2026-11-22 00:26:00", "2026-12-01 00:00"),
        ("@yearly", "2026-11-22 00:26:00", "2027-01-01 00:00"),
        ("@annually", "2026-11-22 00:26:00", "2027-01-01 00:00"),
        ("TZ=UTC @daily", "2026-11-22 00:26:00", "2026-11-23 00:00"),
        ("CRON_TZ=Europe/Paris 0 2 * * *", "2026-11-22 00:26:00", "2026-11-22 01:00"),
        ("CRON_TZ=Europe/Paris 30 2 * * *", "2026-03-28 12:00:00", "2026-03-30 00:30"),
    ],
)
def test_next_firing(schedule: str, moment: str, following: str) -> None:
    assert parse_cron_schedule(schedule).find_next_firing(at(moment)) == at(following)


@pytest.mark.parametrize(
    ("schedule", "word"),
    [
        ("", "five fields"),
        ("* * * *", "five fields"),
        ("* * * * * *", "five fields"),
        ("@reboot", "@hourly"),
        ("@Daily", "@daily"),
        ("@every", "@every 6h"),
        ("@every 0h", "@every 6h"),
        ("@every 6 hours", "@every 6h"),
        ("@every 1.2.3h", "@every 6h"),
        ("TZ=Nowhere/Paris 0 2 * * *", "time zone"),
        ("TZ=../../etc/passwd 0 2 * * *", "time zone"),
        ("60 * * * *", "minute"),
        ("* 24 * * *", "hour"),
        ("* * 0 * *", "day of month"),
        ("* * * 13 *", "month"),
        ("* * * * 7", "day of week"),
        ("* * * * monday", "day of week"),
        ("*/0 * * * *", "minute"),
        ("5-1 * * * *", "backwards"),
        ("*/2/2 * * * *", "minute"),
        ("1-2-3 * * * *", "minute"),
        ("*/ * * * *", "minute"),
        (", * * * *", "never fires"),
        ("-5 * * * *", "minute"),
        ("\u0661 * * * *", "minute"),
        ("0 0 30 2 *", "never fires"),
    ],
)
def test_wrong_schedules_name_their_field(schedule: str, word: str) -> None:
    with pytest.raises(CronError, match=word):
        parse_cron_schedule(schedule)


@pytest.mark.parametrize(("text", "hours"), [("@every 6h", 6), ("@every 90m", 1.5), ("@every 1h30m0s", 1.5)])
def test_of_a_distance_only_the_cluster_knows_the_next_firing(text: str, hours: float) -> None:
    schedule, now = parse_cron_schedule(text), at("2026-11-22 12:00")
    assert schedule.find_last_firing(now) == now - timedelta(hours=hours)
    with pytest.raises(CronError, match="only the cluster knows"):
        schedule.find_next_firing(now)


def test_the_hour_that_comes_twice_fires_twice() -> None:
    schedule = parse_cron_schedule("CRON_TZ=Europe/Berlin 10 * * * *")
    start, end = (datetime(2026, 10, 25, hour, 0, tzinfo=UTC) for hour in (0, 3))
    assert schedule.count_firings(start, end, enough=10) == 3
