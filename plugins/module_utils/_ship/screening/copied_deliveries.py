# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Detects and dates deliveries whose timestamps come from a copy, such as a bucket migration. No side effects.

Backups deliberately taken in quick succession also have close timestamps, but their names increase in the same order.
"""

from __future__ import annotations

import contextlib
import math
import posixpath
import re
import typing as t
from datetime import datetime, timezone

from ..._base.output.playbook_commands import build_command
from ..._base.problems import Problem, Way
from ..._store.backups.backup_time import MAX_SKEW

#: Maximum gap (s) between two deliveries from the same copy operation, with and without dates in their names
_CLOSE_WITH_DATES, _CLOSE = MAX_SKEW, 60
#: Dates in names contradict the file times if their range is wider by this many seconds.
_CONTRADICTION = 3600
_DAY = 86400
#: This many consecutive new deliveries without dates are unlikely to be manual backups.
_SEVERAL = 3
_DATE = re.compile(
    r"(?<!\d)(20\d\d)[-_./]?(\d\d)[-_./]?(\d\d)(?:[-_./T ]?([01]\d|2[0-3])[-_.:]?([0-5]\d)(?:[-_.:]?([0-5]\d))?)?(?!\d)"
)
#: A UUID, or a part of a hash
_RANDOM = re.compile(r"(?=[0-9]*[a-f])[0-9a-f]{8,}", re.IGNORECASE)
_NUMBER = re.compile(r"([0-9]+)")


class ListedDelivery(t.NamedTuple):
    """A delivery at a source."""

    written: float
    name: str
    is_new: bool


class CopiedGroup(t.NamedTuple):
    """New deliveries that were copied together."""

    #: each delivery's date according to its name. The values are all None if the names cannot be used.
    dates: dict[str, float | None]
    #: the evidence that the deliveries were copied
    sign: str = "nearly identical timestamps"

    @property
    def warning(self) -> Problem:
        first, *others = self.dates
        what = (
            f"{first} and neighbouring deliveries have {self.sign}, which suggests a copy or migration. "
            f"The timestamps do not show when these backups ({len(others) + 1} new) were taken."
        )
        if self.dates[first] is not None:
            return Problem("CLOCK_SKEW", f"{what} The dates in their names are used instead, as UTC.")
        return Problem(
            "CLOCK_SKEW",
            f"{what} Any of them may be the newest, so retention will keep them all until later backups replace them.",
            [
                Way("Take a new backup", build_command("ship_backups", dsm_backup_now="true")),
                "If you must recover before then, choose a backup with dsm_backup_id.",
            ],
        )


def find_copied_deliveries(seen: t.Iterable[ListedDelivery]) -> t.Iterator[CopiedGroup]:
    """Yield groups of new deliveries whose timestamps do not show when they were taken."""
    oldest_first = sorted(seen, key=lambda one: (one.written, build_natural_sort_key(one.name)))
    quick = list(_find_quick_copies(oldest_first))
    yield from quick
    known = {name for copy in quick for name in copy.dates}
    if others := {one.name: date for one, date in _find_out_of_order(oldest_first) if one.name not in known}:
        yield CopiedGroup(dict(others), "timestamps in a different order from the dates in their names")


def _find_out_of_order(oldest_first: t.Sequence[ListedDelivery]) -> t.Iterator[tuple[ListedDelivery, float]]:
    """Yield copied deliveries with their name dates, if a new delivery was written after one with a later name date.

    Up to the last such contradiction, every new delivery written after its name date counts as a copy. After that, the
    gap must be larger than a time zone could explain.
    """
    if not any(one.is_new for one in oldest_first):
        return
    # A date in the shared parent directory's name is not a backup date.
    directory = posixpath.commonpath([posixpath.dirname(one.name).lstrip("/") for one in oldest_first])
    shared = _find_date_in_name(oldest_first[-1]._replace(name=directory))
    dated = [(one, date) for one in oldest_first if (date := _find_date_in_name(one)) is not None and date != shared]
    latest_date = -math.inf
    last_contradiction = None
    for one, date in dated:
        if one.is_new and _compute_date_end(date) <= latest_date:
            last_contradiction = one.written
        latest_date = max(latest_date, date)
    if last_contradiction is None:
        return
    for one, date in dated:
        margin = 0 if one.written <= last_contradiction else _DAY
        if one.is_new and one.written >= _compute_date_end(date) + margin:
            yield one, date


def _compute_date_end(date: float) -> float:
    """Return an upper bound for a date in a name, allowing for date-only names and the end of summer time."""
    return date + (_CONTRADICTION if date % _DAY else _DAY)


def _find_quick_copies(oldest_first: t.Sequence[ListedDelivery]) -> t.Iterator[CopiedGroup]:
    """Yield groups of new deliveries whose timestamps are too close together for separate backups."""
    for close in _split_at_pauses(oldest_first, _CLOSE_WITH_DATES):
        dates = {one: date for one in close if (date := _find_date_in_name(one)) is not None}
        spread = max(dates.values(), default=0) - min(dates.values(), default=0)
        if len(dates) == len(close) and spread >= close[-1].written - close[0].written + _CONTRADICTION:
            if any(one.is_new for one in close):
                yield CopiedGroup({one.name: date for one, date in dates.items() if one.is_new})
            continue
        for new in _split_at_pauses([one for one in close if one.is_new], _CLOSE):
            names = [one.name for one in new]
            if len(names) >= _SEVERAL and not _names_count_up(names):
                yield CopiedGroup(dict.fromkeys(names))


def build_natural_sort_key(name: str) -> list[tuple[str, int]]:
    """Return a key that sorts ``b9`` before ``b10``."""
    pieces = _NUMBER.split(name)
    return list(zip(pieces[::2], [*map(int, pieces[1::2]), -1]))


def _split_at_pauses(oldest_first: t.Sequence[ListedDelivery], longest_pause: float) -> list[list[ListedDelivery]]:
    runs: list[list[ListedDelivery]] = []
    for one in oldest_first:
        if not runs or one.written - runs[-1][-1].written > longest_pause:
            runs.append([])
        runs[-1].append(one)
    return runs


def _names_count_up(names: t.Sequence[str]) -> bool:
    """Return whether names are in ascending order. Random names never count, as their order only reflects the copy."""
    are_random = len({_NUMBER.sub("0", name) for name in names}) > 1 and all(map(_RANDOM.search, names))
    return not are_random and list(names) == sorted(names, key=build_natural_sort_key)


def _find_date_in_name(one: ListedDelivery) -> float | None:
    """Return the last date in a delivery's path. It may appear later than the files if the time zones differ."""
    for fields in reversed(_DATE.findall(one.name)):
        year, month, day, hour, minute, second = (int(field or 0) for field in fields)
        with contextlib.suppress(ValueError):
            date = datetime(year, month, day, hour, minute, second, tzinfo=timezone.utc).timestamp()
            if date <= one.written + _DAY:
                return min(date, one.written)
    return None
