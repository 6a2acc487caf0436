# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluates the cron schedules in ``config.yaml``, in UTC (article "Backup for Audit Log"). No side effects.

The jobs are Kubernetes cron jobs [inferred], so this is the Kubernetes dialect (robfig/cron version 3): month and day
names, ``*``, ``?``, ranges, steps, lists, ``@daily`` and similar names, ``@every 6h`` and ``CRON_TZ=``. If both day
fields are restricted, either one may match. ``*/2`` restricts a field; ``*`` and ``*/1`` do not.
"""

from __future__ import annotations

import re
from datetime import date, datetime, time, timedelta, timezone, tzinfo
from typing import NamedTuple

_FIELDS: tuple[tuple[str, int, int, tuple[str, ...]], ...] = (
    ("minute", 0, 59, ()),
    ("hour", 0, 23, ()),
    ("day of month", 1, 31, ()),
    ("month", 1, 12, ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")),
    ("day of week", 0, 6, ("sun", "mon", "tue", "wed", "thu", "fri", "sat")),
)
_NAMED = {
    "@yearly": "0 0 1 1 *",
    "@annually": "0 0 1 1 *",
    "@monthly": "0 0 1 * *",
    "@weekly": "0 0 * * 0",
    "@daily": "0 0 * * *",
    "@midnight": "0 0 * * *",
    "@hourly": "0 * * * *",
}
_ZONE = re.compile(r"^(?:CRON_)?TZ=(\S*)\s+")
_EVERY = re.compile(r"^@every (?:(?P<hours>[\d.]+)h)?(?:(?P<minutes>[\d.]+)m)?(?:(?P<seconds>[\d.]+)s)?$", re.ASCII)
#: A day field that matches every day
_OPEN = re.compile(r"^[*?][^/]*(/0*1)?$")
#: Days to search for a start time. 29 February can be eight years away (around the year 2100).
_DAYS = 8 * 366


class CronError(ValueError):
    """An invalid schedule. The message gives the field and the reason."""


class CronSchedule(NamedTuple):
    """The allowed values of each field. ``any_day`` and ``any_weekday`` mean that the field matches every day.

    A schedule with ``every`` has no fields. It fires at that interval after its previous run, whose time only the
    cluster knows.
    """

    minutes: frozenset[int] = frozenset()
    hours: frozenset[int] = frozenset()
    days: frozenset[int] = frozenset()
    months: frozenset[int] = frozenset()
    weekdays: frozenset[int] = frozenset()
    any_day: bool = False
    any_weekday: bool = False
    zone: tzinfo = timezone.utc
    every: timedelta | None = None

    def fires_on(self, day: date) -> bool:
        """Whether the schedule fires on this day, in its time zone."""
        if day.month not in self.months:
            return False
        in_month = day.day in self.days
        in_week = day.isoweekday() % 7 in self.weekdays
        return (in_month and in_week) if self.any_day or self.any_weekday else (in_month or in_week)

    def find_next_firing(self, moment: datetime) -> datetime:
        """Return the first firing after ``moment``, in UTC.

        Raises :class:`CronError` if there is no firing within 8 years (30 February), or if only the cluster knows it.
        """
        if self.every is not None:
            raise CronError("with @every, only the cluster knows the next start time")
        today = moment.astimezone(self.zone).date()
        for days in range(_DAYS):
            for firing in self._firings(today + timedelta(days=days)):
                if firing > moment:
                    return firing
        raise CronError("this schedule never fires")

    def find_last_firing(self, moment: datetime) -> datetime | None:
        """Return the last firing up to ``moment``, in UTC. With ``every``, return its earliest possible time."""
        if self.every is not None:
            return moment - self.every
        today = moment.astimezone(self.zone).date()
        for days in range(_DAYS):
            past = [firing for firing in self._firings(today - timedelta(days=days)) if firing <= moment]
            if past:
                return past[-1]
        return None

    def count_firings(self, start: datetime, end: datetime, enough: int) -> int:
        """Count the firings after ``start`` and up to ``end``, stopping at ``enough``."""
        if self.every is not None:
            return max(0, min(enough, (end - start) // self.every + 1))
        found = 0
        day = end.astimezone(self.zone).date()
        first = start.astimezone(self.zone).date()
        while day >= first and found < enough:
            found += sum(start < firing <= end for firing in self._firings(day))
            day -= timedelta(days=1)
        return min(found, enough)

    def _firings(self, day: date) -> list[datetime]:
        """Return all firings on a day, in UTC and in order.

        A time that is skipped by a clock change does not fire. A time that is repeated fires twice.
        """
        if not self.fires_on(day):
            return []
        folds = (0,) if self.zone is timezone.utc else (0, 1)
        clock = [time(hour, minute, fold=fold) for hour in self.hours for minute in self.minutes for fold in folds]
        found = [datetime.combine(day, wall_time, self.zone).astimezone(timezone.utc) for wall_time in clock]
        return sorted(
            {firing for firing, wall_time in zip(found, clock) if firing.astimezone(self.zone).time() == wall_time}
        )


def parse_cron_schedule(text: str) -> CronSchedule:
    """Parse a schedule. Raises :class:`CronError` if it is invalid."""
    prefix = _ZONE.match(text)
    zone = _parse_time_zone(prefix.group(1)) if prefix else timezone.utc
    text = text[prefix.end() :].strip() if prefix else text
    if text.startswith("@every "):
        return CronSchedule(zone=zone, every=_parse_interval(text))
    if text.startswith("@") and text not in _NAMED:
        raise CronError(f"{text!r} is unknown; use @every 6h or one of {', '.join(_NAMED)}")
    words = _NAMED.get(text, text).split()
    if len(words) != 5:
        raise CronError(
            "a schedule must have five fields in UTC (minute hour day-of-month month day-of-week), but this one has "
            f"{len(words)}"
        )
    fields = [_parse_field(word, *limits) for word, limits in zip(words, _FIELDS)]
    any_day = any(map(_OPEN.match, words[2].split(",")))
    any_weekday = any(map(_OPEN.match, words[4].split(",")))
    schedule = CronSchedule(fields[0], fields[1], fields[2], fields[3], fields[4], any_day, any_weekday, zone)
    schedule.find_next_firing(datetime(2024, 1, 1, tzinfo=timezone.utc))
    return schedule


def has_time_zone(text: str) -> bool:
    """Return whether a schedule specifies a time zone, which Kubernetes has rejected in new cron jobs since 1.29."""
    return "TZ=" in text


def _parse_time_zone(name: str) -> tzinfo:
    if name in ("", "UTC"):
        return timezone.utc
    try:
        from zoneinfo import ZoneInfo  # from Python 3.9 on

        return ZoneInfo(name)
    except (ImportError, KeyError, ValueError, OSError):
        raise CronError(f"the time zone {name!r} is not known on this host; write the schedule in UTC") from None


def _parse_interval(text: str) -> timedelta:
    match = _EVERY.match(text)
    try:
        distance = (
            timedelta(**{unit: float(number) for unit, number in match.groupdict("0").items()}) if match else None
        )
    except ValueError:
        distance = None
    if not distance:
        raise CronError(f"{text!r} is not an interval such as @every 6h or @every 1h30m")
    return distance


def _parse_field(word: str, name: str, low: int, high: int, names: tuple[str, ...]) -> frozenset[int]:
    values: set[int] = set()
    for part in filter(None, word.split(",")):
        span, *steps = part.split("/")
        begin, *ends = span.split("-")
        if len(steps) > 1 or len(ends) > 1:
            raise CronError(f"{name}: {part!r} is not a number, range or step")
        if begin in ("*", "?"):
            first = low
            last = high
        else:
            first = _parse_number(begin, name, low, high, names)
            last = high if steps else first
            if ends:
                last = _parse_number(ends[0], name, low, high, names)
        if last < first:
            raise CronError(f"{name}: the range {span} runs backwards")
        values.update(range(first, last + 1, _parse_number(steps[0], name, 1, None, ()) if steps else 1))
    return frozenset(values)


def _parse_number(text: str, name: str, low: int, high: int | None, names: tuple[str, ...]) -> int:
    if text.lower() in names:
        return names.index(text.lower()) + low
    if not (text.isascii() and text.isdigit()) or int(text) < low or (high is not None and int(text) > high):
        limit = f"from {low} to {high}" if high is not None else f"of {low} or more"
        raise CronError(f"{name}: {text!r} is not a number {limit}")
    return int(text)
