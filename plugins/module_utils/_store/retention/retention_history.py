# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Chooses the backup to keep for each day, week and month. No side effects.

Each period is represented by the first good backup to arrive. Later deliveries therefore never change the choice, and a
weekly or monthly backup is also a daily backup. Only periods that contain a backup are counted, so neither an outage
nor a forward clock jump uses up the history.
"""

from __future__ import annotations

import typing as t
from datetime import datetime, timezone

from ..._base.parsers.durations import DAY, WEEK


class PeriodKind(t.NamedTuple):
    """A period type: day, week or month."""

    name_format: str  # strftime format for a period's name in UTC. The names sort chronologically.
    longest: int  # in seconds


KINDS = {
    "daily": PeriodKind("%Y-%m-%d", DAY),
    "weekly": PeriodKind("%G-W%V", WEEK),
    "monthly": PeriodKind("%Y-%m", 31 * DAY),
}
#: The number of periods to keep of each kind. A survey or an INI inventory gives numbers as text.
Counts = t.Mapping[str, t.Any]
#: The end of the year 9999. Later times cannot be formatted as period names.
_LAST_TIME = 253402300799


class HistoryCandidate(t.NamedTuple):
    """A backup that may represent its day, week or month."""

    id: str
    taken: float
    cluster: str


class Period(t.NamedTuple):
    """A day, week or month for one cluster. Clusters may hold different keys, so each keeps its own backup."""

    kind: str
    name: str
    cluster: str


def check_history_counts(name: str, counts: t.Any) -> list[str]:
    """Return the problems with ``counts``. ``name`` is the variable or option to mention in messages."""
    if not isinstance(counts, t.Mapping):
        return [f"{name} must be a dictionary"]
    found = []
    for kind, count in counts.items():
        if kind not in KINDS:
            found.append(f"{name} does not support the key {kind}; valid keys are {', '.join(KINDS)}")
        elif not str(count or 0).strip().isdecimal():
            found.append(f"{kind} in {name} must be a whole number, 0 or more")
    return found


def choose_history_backups(
    best_first: t.Iterable[HistoryCandidate], counts: Counts, now: float
) -> dict[Period, list[str]]:
    """Return the periods to keep, each with its backup IDs. The first backup represents the period.

    Days come first, then weeks, then months, each oldest first.
    """
    candidates = list(best_first)
    chosen: dict[Period, list[str]] = {}
    for kind in KINDS:
        count = int(counts.get(kind) or 0)
        if not count:
            continue
        members: dict[Period, list[str]] = {}
        for backup in candidates:
            members.setdefault(Period(kind, _format_period_name(kind, backup.taken), backup.cluster), []).append(
                backup.id
            )
        # Future periods are kept in addition to the configured number, because it is unknown which clock is wrong.
        current = _format_period_name(kind, now)
        begun = sorted({period.name for period in members if period.name <= current})
        oldest = min(begun[-count:], default=current)
        chosen.update({period: ids for period, ids in sorted(members.items()) if period.name >= oldest})
    return chosen


def count_history_backups(counts: Counts, recent: float, interval: float) -> int:
    """Return the maximum number of history backups in addition to those from the last ``recent`` seconds.

    :param interval: seconds between two backups
    """
    beyond = 0
    for name, kind in KINDS.items():
        count = int(counts.get(name) or 0)
        length = max(kind.longest, interval)
        beyond += max(0, count - int(recent // length))
        if name == "daily":
            # Weekly and monthly backups are also daily backups.
            recent = max(recent, count * length)
    return beyond


def _format_period_name(kind: str, moment: float) -> str:
    return datetime.fromtimestamp(min(max(0, moment), _LAST_TIME), timezone.utc).strftime(KINDS[kind].name_format)
