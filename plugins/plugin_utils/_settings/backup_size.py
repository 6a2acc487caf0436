# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Estimates the size of backups and the number that retention keeps. No side effects.

According to the vendor, a backup of 100,000 security objects, 10,000 groups, 2,000 apps and 1,000 accounts takes
800 MB. Every backup is a full backup.
"""

from __future__ import annotations

import math
import typing as t
from datetime import datetime, timedelta

from ...module_utils._base.output.formatting import format_size as readable
from ...module_utils._base.parsers import cron, durations
from ...module_utils._base.problems import UNCHECKED, Problem
from ...module_utils._store.retention import free_space, retention_history

GUIDELINE = {"security_objects": 100_000, "groups": 10_000, "apps": 2_000, "accounts": 1_000}
GUIDELINE_BYTES = 800_000_000
#: Additional free space, as a fraction of the size of the backups
HEADROOM = 0.1
#: In seconds. A longer limit makes no practical difference, and could overflow Python's date range.
_CENTURY = 36500 * durations.DAY


def estimate_backup_size(
    objects: t.Mapping[str, float], seen: t.Sequence[int] = (), objects_then: t.Mapping[str, float] | None = None
) -> int:
    """Estimate the size of one backup in bytes.

    :param objects: the expected number of objects of each kind in :data:`GUIDELINE`
    :param seen: the sizes of existing backups, oldest first. If given, they are used instead of the guideline.
    :param objects_then: the number of objects in the newest existing backup, used to estimate growth
    """
    wrong = sorted({*objects, *(objects_then or {})} - set(GUIDELINE))
    if wrong:
        raise ValueError(f"{', '.join(wrong)} is not one of {', '.join(GUIDELINE)}")
    ahead = _estimate_by_guideline(objects)
    if not seen:
        return ahead
    then = _estimate_by_guideline(objects_then or {})
    return math.ceil(seen[-1] * max(1.0, ahead / then)) if then else max(seen[-3:])


def count_retained_backups(known: t.Mapping[str, t.Any], now: datetime) -> int | None:
    """Return the maximum number of backups that retention keeps, or None if it never deletes any.

    :param known: the retention variables, and ``schedule``
    """
    keep, most = (int(known.get(name) or 0) for name in ("dsm_keep", "dsm_max_copies"))
    max_age, keep_within = (_read_duration(known, name) for name in ("dsm_max_age", "dsm_keep_within"))
    counts = read_history_counts(known)
    schedule = cron.parse_cron_schedule(str(known["schedule"])) if known.get("schedule") else None
    limits = [max(most, _count_firings(schedule, now, keep_within) if schedule else 0)] if most else []
    if max_age and schedule:
        limits.append(_count_firings(schedule, now, max_age))
    if not limits:
        return None
    recent = max(keep or 3, min(limits))
    interval = _estimate_interval(schedule, now) if schedule and counts else 0.0
    return recent + retention_history.count_history_backups(counts, recent * interval, interval)


def read_history_counts(known: t.Mapping[str, t.Any]) -> dict[str, int]:
    """Return ``dsm_keep_history`` with its counts converted to integers. Raises ValueError if it is invalid."""
    counts = known.get("dsm_keep_history") or {}
    for problem in retention_history.check_history_counts("dsm_keep_history", counts):
        raise ValueError(problem)
    return {kind: int(count or 0) for kind, count in counts.items()}


def _read_duration(known: t.Mapping[str, t.Any], name: str) -> timedelta:
    """Return a duration variable, or 0 if it is unset. Raises ValueError if it is invalid."""
    if durations.is_invalid_duration(known.get(name)):
        raise ValueError(durations.build_duration_refusal(name, known[name]).message)
    return timedelta(seconds=min(durations.parse_duration(known.get(name)) or 0, _CENTURY))


def _estimate_interval(schedule: cron.CronSchedule, now: datetime) -> float:
    """Return the mean number of seconds between two backups, over four weeks."""
    period = timedelta(weeks=4)
    return period.total_seconds() / max(1, _count_firings(schedule, now, period))


def _count_firings(schedule: cron.CronSchedule, now: datetime, within: timedelta) -> int:
    """Count how often a schedule fires in a period that begins now."""
    if schedule.every:
        return int(within / schedule.every)
    fired = 0
    moment = schedule.find_next_firing(now)
    while moment <= now + within and fired < 100_000:
        fired += 1
        moment = schedule.find_next_firing(moment)
    return fired


def forecast_store_space(
    size: int, kept: int | None, free: int, stored: int, store: str, history: int = 0
) -> tuple[list[str], list[Problem]]:
    """Return lines that describe the required space, or a reason if the backup store is too small.

    :param free: the store's free space, in bytes
    :param stored: the total size of its current backups, in bytes
    :param history: the sum of the counts in ``dsm_keep_history``
    """
    if kept is None:
        number = int((free / (1 + HEADROOM)) // size) if size else 0
        room = f"Backups are not set to expire, and {store} has room for {number:,} more."
        return [f"Each backup is about {readable(size)}. {room}"], []
    need = free_space.add_headroom(size * kept, HEADROOM)
    line = f"Each backup is about {readable(size)}. "
    line += f"Retention keeps {kept} backups, which need {readable(need)}; {store} has {readable(free + stored)}."
    if need <= free + stored:
        return [line], []
    fitting = int((free + stored) / (1 + HEADROOM) // size) - history
    fewer = f"dsm_max_copies: {fitting}" if fitting > 0 or not history else "lower the counts in dsm_keep_history"
    reason = Problem(
        "STORE_TOO_SMALL",
        line.rstrip("."),
        f"add {readable(need - free - stored)} of space to {store}, or keep fewer backups: {fewer}",
        risk=UNCHECKED,
    )
    return [], [reason]


def _estimate_by_guideline(objects: t.Mapping[str, float]) -> int:
    """Scale the guideline by the object kind with the highest ratio to it, because the vendor gives no
    size per object.
    """
    share = max((float(objects.get(kind) or 0) / number for kind, number in GUIDELINE.items()), default=0.0)
    return math.ceil(GUIDELINE_BYTES * share)
