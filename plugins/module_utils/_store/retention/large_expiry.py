# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The guard before pruning: a large expiry waits, so that people can mend a wrong setting. Pure.

It sees only which backups would go, and shares no code with the choice of them.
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
    """One backup, as the guard sees it."""

    id: str
    taken: float
    is_history: bool  # it is sound, and not among those that are always kept
    has_expired: bool


class ExpiryRecord(t.NamedTuple):
    """What one run leaves for the next."""

    settings: str = ""  # those that the hold is about; without a hold, those that were applied last
    held: tuple[str, ...] = ()  # IDs of the backups that wait
    until: int = 0  # when they go


def decide_hold(
    backups: t.Sequence[StoredBackup], settings: str, last: ExpiryRecord, now: float, *, is_suspended: bool
) -> ExpiryRecord:
    """Return the record of this run. No backup that it holds is deleted.

    What expires during a hold joins it. Other settings are judged anew.

    :param is_suspended: nothing expires by age now, so this run does not show all that the settings delete
    """
    expired = tuple(backup.id for backup in backups if backup.has_expired)
    is_unchanged = settings == last.settings
    latest_end = int(now) + HOLD_TIME
    if is_unchanged and last.held:
        if is_suspended and not expired:
            return last
        if now < last.until:
            return ExpiryRecord(settings, expired, min(last.until, latest_end))
    elif is_large_expiry(backups, is_routine=is_unchanged):
        return ExpiryRecord(settings, expired, latest_end)
    is_untried = is_suspended and not is_unchanged
    return ExpiryRecord() if is_untried else ExpiryRecord(settings)


def is_large_expiry(backups: t.Iterable[StoredBackup], *, is_routine: bool) -> bool:
    """Return whether more than a week of history has expired, and more than half of its backups or of its time.

    A backup covers the time up to the next one.

    :param is_routine: the last run had the same settings. A backup then covers a day at most, because it is usual
        that the oldest one of a week or a month goes.
    """
    history = sorted((backup for backup in backups if backup.is_history), key=lambda backup: backup.taken)
    longest = DAY if is_routine else math.inf
    covered = {backup: min(later.taken - backup.taken, longest) for backup, later in zip(history, history[1:])}
    lost_time = sum(seconds for backup, seconds in covered.items() if backup.has_expired)
    loses_most_backups = sum(backup.has_expired for backup in history) > len(history) / 2
    loses_most_time = lost_time > sum(covered.values()) / 2
    return lost_time > _ONE_WEEK and (loses_most_backups or loses_most_time)
