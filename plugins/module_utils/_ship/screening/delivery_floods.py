# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Detects when far more deliveries arrive than the backup schedule can explain."""

from __future__ import annotations

import time
import typing as t

from ..._base.parsers.json_documents import format_utc_time, parse_utc_time
from ..._base.problems import Problem
from ..._store.backups import backup_time, suspects
from ..._store.backups.backup_time import BackupTime
from ..._store.backups.freshness import count_due_backups, parse_backup_schedule
from ..._store.backups.manifest import Manifest

_DAY, _HOUR = 86400, 3600


def check_delivery_flood(
    arrived: int, trusted: t.Sequence[Manifest], schedules: t.Mapping[str, float]
) -> list[Problem]:
    """Return a problem if far more backups arrived than were scheduled, since the last trusted backup or within a day.

    A sender can set any timestamp on new files, so only trusted backups' times and the local clock are used.

    :param arrived: the number of new deliveries at a source
    :param trusted: the trusted backups from that source, oldest first
    :param schedules: each schedule, with the time until which it applied
    """
    # The first shipment may have included a backlog of any size.
    first_shipment = min(parse_utc_time(manifest.published_at) for manifest in trusted)
    day_begins = max(time.time() - _DAY, first_shipment + _HOUR)
    earlier = [manifest for manifest in trusted if parse_utc_time(manifest.published_at) <= day_begins]
    today = [manifest for manifest in trusted if _counts_for_the_day(manifest, day_begins, earlier[-1])]
    for last, number, by_hand in (
        (trusted[-1], arrived, suspects.BY_HAND_AT_ONCE),
        (earlier[-1], arrived + len(today), suspects.BY_HAND_IN_A_DAY),
    ):
        since = max(0.0, backup_time.read_manifest_time(last).latest)
        if found := suspects.check_backup_count(
            number, _count_scheduled(schedules, since, number), by_hand, format_utc_time(since)
        ):
            return found
    return []


def check_past_delivery_flood(written: t.Sequence[BackupTime], schedules: t.Mapping[str, float]) -> list[Problem]:
    """Return a problem if there are far more old deliveries than were scheduled during the period they span."""
    if not written:
        return []
    since = max(0.0, min(taken.earliest for taken in written))
    last = max(taken.latest for taken in written)
    scheduled = _count_scheduled({text: min(until, last) for text, until in schedules.items()}, since, len(written))
    return suspects.check_backup_count(len(written), scheduled, suspects.BY_HAND_AT_ONCE, format_utc_time(since))


def _counts_for_the_day(manifest: Manifest, day_begins: float, last_before: Manifest) -> bool:
    """Return whether a backup counts towards the daily limit.

    Requested backups, backups that were marked as suspect and redelivered old backups do not count.
    """
    if (
        parse_utc_time(manifest.published_at) <= day_begins
        or manifest.snapshot_source == "observed"
        or manifest.suspect
    ):
        return False
    return not backup_time.read_manifest_time(last_before).is_newer_than(backup_time.read_manifest_time(manifest))


def _count_scheduled(schedules: t.Mapping[str, float], since: float, enough: int) -> int:
    """Return how many backups were due since a given time, according to the schedules in force."""
    due = 0
    for text, until in schedules.items():
        schedule = parse_backup_schedule(text)
        if schedule and until > since:
            due += count_due_backups(schedule, since, min(until, time.time()), enough)
    return due
