# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks that the newest backup is recent and large enough. No side effects: the current time is an argument."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta, timezone
from typing import Iterable, Sequence

from ..._base.output.time_spans import format_duration
from ..._base.parsers.cron import CronError, CronSchedule, parse_cron_schedule
from ..._base.parsers.json_documents import format_utc_time, parse_utc_time
from ..._base.problems import Problem
from .backup_status import BackupEntry, list_distinct_backups
from .backup_time import MAX_SKEW, is_in_the_future, read_manifest_time
from .manifest import Manifest


def parse_backup_schedule(text: str | None) -> CronSchedule | None:
    """Return the backup schedule, or None if it is missing or invalid."""
    try:
        return parse_cron_schedule(text) if text else None
    except CronError:
        return None


def find_last_due_time(schedule: CronSchedule, now: float, grace: float) -> float | None:
    """Return the last scheduled time that is more than ``grace`` seconds before ``now``, or None."""
    due = schedule.find_last_firing(datetime.fromtimestamp(now - grace, tz=timezone.utc))
    return due.timestamp() if due is not None else None


def count_due_backups(schedule: CronSchedule, since: float, until: float, enough: int) -> int:
    """Return the number of backups due between two times in seconds, capped at ``enough``."""
    start, end = (datetime.fromtimestamp(moment, tz=timezone.utc) for moment in (since, until))
    return schedule.count_firings(start, end, enough)


def find_scheduled_start(schedule: CronSchedule, written: float) -> str | None:
    """Return the UTC start time of the scheduled snapshot whose oldest file was written at ``written``.

    ``written`` is in seconds, corrected for clock skew. Returns None if the start is unknown: just before a scheduled
    time, a slow clock makes it ambiguous, and only the cluster knows when an ``@every`` schedule fires.
    """
    if schedule.every is not None:
        return None
    moment = datetime.fromtimestamp(written, tz=timezone.utc)
    last = schedule.find_last_firing(moment)
    if last is None or schedule.find_last_firing(moment + timedelta(seconds=MAX_SKEW)) != last:
        return None
    return format_utc_time(last.timestamp())


def list_newest_manifests(entries: Iterable[BackupEntry]) -> list[Manifest]:
    """Return the two newest backups' manifests, oldest first, each dated by the first arrival of its content."""
    return [
        replace(entry.manifest, published_at=entry.first[1])
        for entry in list_distinct_backups(entries)[-2:]
        if entry.manifest
    ]


def check_freshness(
    published: Sequence[Manifest],
    *,
    now: float,
    max_age: float | None = None,
    schedule: CronSchedule | None = None,
    grace: float = 0.0,
    min_ratio: float = 0.0,
) -> list[Problem]:
    """Check the newest backup in ``published`` (oldest first) for NO_BACKUP, STALE, LATE, CLOCK_SKEW and SHRUNK."""
    if not published:
        return [Problem("NO_BACKUP", "there are no stored backups")]
    last = published[-1]
    found = []
    taken = read_manifest_time(last)
    seconds = taken.age(now)
    if max_age is not None and seconds > max_age:
        arrived_late = taken.age(parse_utc_time(last.published_at)) > MAX_SKEW
        came = f" and stored at {last.published_at}" if arrived_late else ""
        message = (
            f"the newest backup {last.id} was taken at {taken.text}{came}, so it is {format_age(seconds)} old; the "
            f"limit is {format_age(max_age)}"
        )
        found.append(Problem("STALE", message))
    if is_in_the_future(parse_utc_time(last.published_at), now):
        message = (
            f"the newest backup {last.id} has a storage time in the future: {last.published_at} (current time: "
            f"{format_utc_time(now)})"
        )
        found.append(Problem("CLOCK_SKEW", message))
    due = find_last_due_time(schedule, now, grace) if schedule is not None else None
    if due is not None and taken.may_be_before(due - MAX_SKEW):
        message = (
            f"a backup was due at {format_utc_time(due)} and should have arrived within {format_age(grace)}, but the "
            f"newest backup {last.id} was taken at {taken.text}"
        )
        found.append(Problem("LATE", message))
    if len(published) > 1 and last.bytes < published[-2].bytes * min_ratio:
        message = (
            f"the newest backup {last.id} ({last.bytes} bytes) is less than {min_ratio:g} times the size of the "
            f"previous backup ({published[-2].bytes} bytes)"
        )
        found.append(Problem("SHRUNK", message))
    return found


def format_age(seconds: float) -> str:
    """Format an age as a duration. A negative age means that the clock is behind."""
    if seconds < -MAX_SKEW:
        return f"an unknown time (the clock is at least {format_age(-seconds)} behind)"
    return format_duration(max(seconds, 0))
