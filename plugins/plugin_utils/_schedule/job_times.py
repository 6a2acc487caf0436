# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Derives the times of the scheduled jobs from the backup schedule. No side effects.

Only the minutes depend on the backup schedule. Shipping runs every hour, so it also picks up slow backups, and neither
the controller's time zone nor daylight saving time can move it ahead of the backup.
"""

from __future__ import annotations

import re
from datetime import datetime, timedelta

from ...module_utils._base.parsers.cron import CronSchedule

#: Minutes from the start of a backup to its shipment, unless the next backup would be near
_SHIPPING_DELAY = 15
#: The other jobs -> minutes after a shipment, and the remaining fields of cron
_AFTER_SHIPPING = {
    "report_readiness": (25, "* * * *"),
    "verify_backups": (5, "3 * * *"),
    "prune_backups": (5, "5 * * *"),
    "clean_sources": (15, "5 * * *"),
    "rehearse": (35, "9 1 * *"),
}
_MINUTE = timedelta(minutes=1)


def choose_job_times(backups: CronSchedule, now: datetime) -> dict[str, str]:
    """Return the five cron fields for each playbook.

    :param now: the current time in the controller's time zone
    """
    starts = _list_backup_minutes(backups, now)
    gaps = [later - start for start, later in zip(starts, [*starts[1:], starts[0] + 60])]
    shipments = sorted((start + min(_SHIPPING_DELAY, gap * 2 // 3)) % 60 for start, gap in zip(starts, gaps))
    minutes = "*" if len(shipments) == 60 else ",".join(map(str, shipments))
    others = {job: f"{(shipments[0] + delay) % 60} {rest}" for job, (delay, rest) in _AFTER_SHIPPING.items()}
    return {"ship_backups": f"{minutes} * * * *", **others}


def has_generated_times(playbook: str, times: str) -> bool:
    """Return whether :func:`choose_job_times` could have chosen these times for some backup schedule."""
    minutes, _space, rest = times.partition(" ")
    if playbook == "ship_backups":
        return bool(re.fullmatch(r"\*|[\d,]+", minutes)) and rest == "* * * *"
    return playbook in _AFTER_SHIPPING and minutes.isdigit() and rest == _AFTER_SHIPPING[playbook][1]


def _list_backup_minutes(backups: CronSchedule, now: datetime) -> list[int]:
    """Return the minutes past the hour at which backups start on the controller's clock.

    Some time zones have a half-hour offset.
    """
    if backups.every:
        # Only the cluster knows when the interval begins, so any minutes that are close enough will do.
        return list(range(0, 60, max(1, backups.every // _MINUTE)))
    shift = now.minute - now.astimezone(backups.zone).minute
    return sorted((minute + shift) % 60 for minute in backups.minutes)
