# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Derives the times of the scheduled jobs from the backup schedule. No side effects.

Only the minutes depend on the backup schedule. Shipping runs every hour, so it also picks up slow backups, and neither
the controller's time zone nor daylight saving time can move it ahead of the backup.
"""

from __future__ import annotations

import re
from datetime import datetime, timedelta

from ...module_utils._base.parsers.cron import CronSchedule
from .second_store_jobs import REPLICATION, VERIFICATION

#: Minutes from the start of a backup to its shipment, unless the next backup would be near
_SHIPPING_DELAY = 15
#: Minutes from a shipment to its replication, unless the next shipment would be near
_REPLICATION_DELAY = 10
#: The other jobs -> minutes after a shipment, and the remaining fields of cron
_AFTER_SHIPPING = {
    "report_readiness": (25, "* * * *"),
    "verify_backups": (5, "3 * * *"),
    VERIFICATION: (20, "4 * * *"),
    "prune_backups": (5, "5 * * *"),
    "clean_sources": (15, "5 * * *"),
    "rehearse": (35, "9 1 * *"),
}
_MINUTE = timedelta(minutes=1)


def choose_job_times(backups: CronSchedule, now: datetime) -> dict[str, str]:
    """Return the five cron fields for each job.

    :param now: the current time in the controller's time zone
    """
    shipments = _delay_minutes(_list_backup_minutes(backups, now), _SHIPPING_DELAY)
    replications = _delay_minutes(shipments, _REPLICATION_DELAY)
    others = {job: f"{(shipments[0] + delay) % 60} {rest}" for job, (delay, rest) in _AFTER_SHIPPING.items()}
    return {"ship_backups": _format_hourly(shipments), REPLICATION: _format_hourly(replications), **others}


def has_generated_times(job: str, times: str) -> bool:
    """Return whether :func:`choose_job_times` could have chosen these times for some backup schedule."""
    minutes, _space, rest = times.partition(" ")
    if job in ("ship_backups", REPLICATION):
        return bool(re.fullmatch(r"\*|[\d,]+", minutes)) and rest == "* * * *"
    return job in _AFTER_SHIPPING and minutes.isdigit() and rest == _AFTER_SHIPPING[job][1]


def _delay_minutes(starts: list[int], delay: int) -> list[int]:
    """Return a minute after each start: ``delay`` minutes later, or two thirds of the way to the next start."""
    gaps = [later - start for start, later in zip(starts, [*starts[1:], starts[0] + 60], strict=False)]
    return sorted((start + min(delay, gap * 2 // 3)) % 60 for start, gap in zip(starts, gaps, strict=False))


def _format_hourly(minutes: list[int]) -> str:
    field = "*" if len(minutes) == 60 else ",".join(map(str, minutes))
    return f"{field} * * * *"


def _list_backup_minutes(backups: CronSchedule, now: datetime) -> list[int]:
    """Return the minutes past the hour at which backups start on the controller's clock.

    Some time zones have a half-hour offset.
    """
    if backups.every:
        # Only the cluster knows when the interval begins, so any minutes that are close enough will do.
        return list(range(0, 60, max(1, backups.every // _MINUTE)))
    shift = now.minute - now.astimezone(backups.zone).minute
    return sorted((minute + shift) % 60 for minute in backups.minutes)
