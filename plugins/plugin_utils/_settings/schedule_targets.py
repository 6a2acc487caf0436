# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Calculates the RPO target that suits a backup schedule. No side effects."""

from __future__ import annotations

import math
import typing as t

from ...module_utils._base.parsers import cron
from ...module_utils._base.parsers.durations import HOUR
from ...module_utils._base.settings.variables import TARGET_WITHOUT_SCHEDULE, THREE_DAYS
from .cron_gaps import measure_longest_gap

#: Infrequent backups tend to be large, so allow this fraction of the interval for taking and shipping one.
_SHIPPING_SHARE = 1 / 12


def measure_backup_interval(schedule: object) -> float | None:
    """Return the longest wall-clock interval between two backups in seconds, or None if the schedule is invalid."""
    try:
        parsed = cron.parse_cron_schedule(str(schedule))
    except cron.CronError:
        return None
    if parsed.every:
        return parsed.every.total_seconds()
    return measure_longest_gap([parsed])


def choose_target_hours(interval: float) -> int:
    """Return the RPO target in hours for backups that are ``interval`` seconds apart and shipped hourly."""
    return math.ceil((interval + max(HOUR, interval * _SHIPPING_SHARE)) / HOUR)


def choose_default_target(schedules: t.Iterable[object]) -> int:
    """Return the default RPO target in seconds. If hosts have different schedules, the most frequent one applies."""
    intervals = [interval for interval in map(measure_backup_interval, schedules) if interval is not None]
    if not intervals:
        return TARGET_WITHOUT_SCHEDULE
    return min(choose_target_hours(min(intervals)) * HOUR, THREE_DAYS)
