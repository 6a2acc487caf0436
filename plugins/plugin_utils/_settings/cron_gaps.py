# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Measures the longest interval between runs of a set of cron schedules. No side effects."""

from __future__ import annotations

import typing as t
from datetime import date, timedelta

from ...module_utils._base.parsers.cron import CronSchedule
from ...module_utils._base.parsers.durations import DAY, HOUR, MINUTE

#: Nine years cover every possible interval, including the longest gap between two leap days.
_FIRST_DAY, _DAYS = date(2024, 1, 1), 9 * 365


def measure_longest_gap(schedules: t.Sequence[CronSchedule]) -> int:
    """Return the longest wall-clock interval without a run, in seconds. ``@every`` schedules are not supported."""
    times_of: dict[tuple[CronSchedule, ...], list[int]] = {}
    gaps = []
    previous = None
    for number in range(_DAYS):
        day = _FIRST_DAY + timedelta(days=number)
        firing = tuple(schedule for schedule in schedules if schedule.fires_on(day))
        if not firing:
            continue
        if firing not in times_of:
            times_of[firing] = _list_times_of_day(firing)
            gaps += [later - earlier for earlier, later in zip(times_of[firing], times_of[firing][1:], strict=False)]
        times = times_of[firing]
        if previous is not None:
            gaps.append(number * DAY + times[0] - previous)
        previous = number * DAY + times[-1]
    return max(gaps)


def _list_times_of_day(schedules: t.Iterable[CronSchedule]) -> list[int]:
    """Return the seconds after midnight at which the schedules fire, in order."""
    times: set[int] = set()
    for schedule in schedules:
        times.update(hour * HOUR + minute * MINUTE for hour in schedule.hours for minute in schedule.minutes)
    return sorted(times)
