# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Delays a large expiry so that operators have time to correct a wrong retention setting. No side effects.

This guard sees only which backups would be deleted, and shares no code with the logic that selects them.
"""

from __future__ import annotations

import math
import typing as t

from ..._base.parsers.durations import DAY, HOUR, WEEK

LARGE_EXPIRY = "LARGE_EXPIRY"
HOLD_TIME = 30 * DAY
#: Schedules drift and follow summer time, so this still counts as one week.
_ONE_WEEK = WEEK + 2 * HOUR


class StoredBackup(t.NamedTuple):
    """The properties of one backup that the guard uses."""

    id: str
    taken: float
    is_history: bool  # it is sound, and not among those that are always kept
    has_expired: bool


class ExpiryRecord(t.NamedTuple):
    """The state that one run saves for the next."""

    settings: str = ""  # the settings that caused the hold or, without a hold, the last settings applied
    held: tuple[str, ...] = ()  # IDs of the held backups
    until: int = 0  # when the hold ends


def decide_hold(
    backups: t.Sequence[StoredBackup],
    settings: str,
    last: ExpiryRecord,
    clocks: t.Collection[float],
    *,
    is_suspended: bool,
) -> ExpiryRecord:
    """Return this run's record, which lists the backups that must not be deleted yet.

    Backups that expire during a hold are added to it. Changed settings are evaluated afresh.

    :param clocks: independent readings of the current time. Any of them may be wrong, so a hold starts at the latest
        reading and ends only when the earliest has reached its end.
    :param is_suspended: expiry by age is suspended, so this run does not show everything the settings would delete
    """
    expired = tuple(backup.id for backup in backups if backup.has_expired)
    is_unchanged = settings == last.settings
    latest_end = int(max(clocks)) + HOLD_TIME
    if is_unchanged and last.held:
        if is_suspended and not expired:
            return last
        if min(clocks) < last.until:
            return ExpiryRecord(settings, expired, min(last.until, latest_end))
    elif is_large_expiry(backups, is_routine=is_unchanged):
        return ExpiryRecord(settings, expired, latest_end)
    is_untried = is_suspended and not is_unchanged
    return ExpiryRecord() if is_untried else ExpiryRecord(settings)


def is_large_expiry(backups: t.Iterable[StoredBackup], *, is_routine: bool) -> bool:
    """Return whether the expired history exceeds both a week and half of all history, by backup count or time.

    Each backup covers the time until the next backup.

    :param is_routine: the last run used the same settings. Each backup then covers at most one day, because it is
        normal for the oldest weekly or monthly backup to expire.
    """
    history = sorted((backup for backup in backups if backup.is_history), key=lambda backup: backup.taken)
    longest = DAY if is_routine else math.inf
    covered = {backup: min(later.taken - backup.taken, longest) for backup, later in zip(history, history[1:])}
    lost_time = sum(seconds for backup, seconds in covered.items() if backup.has_expired)
    loses_most_backups = sum(backup.has_expired for backup in history) > len(history) / 2
    loses_most_time = lost_time > sum(covered.values()) / 2
    return lost_time > _ONE_WEEK and (loses_most_backups or loses_most_time)
