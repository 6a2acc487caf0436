# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Calculates how far a source's clock is ahead of the store's clock. No side effects."""

from __future__ import annotations

import math
import typing as t

from .._base.problems import Problem
from .._store.backups.backup_time import MAX_SKEW
from .._store.backups.freshness import format_age


class ClockReading(t.NamedTuple):
    """A host's time in whole seconds, and the controller's monotonic time before and after it was read."""

    time: int
    began: float
    ended: float


def compare_clocks(source: ClockReading, store: ClockReading) -> int:
    """Return how many seconds a source's clock is ahead. The controller's clock bridges the two readings."""
    earliest = math.floor(store.time + source.began - store.ended)
    latest = math.ceil(store.time + source.ended - store.began)
    return compute_clock_skew(source.time, earliest, latest)


def compute_clock_skew(time: int, before: int, after: int) -> int:
    """Return the smallest skew consistent with a clock reading taken between two times on the store's clock."""
    if time > after:
        return time - after
    return min(0, time - before)


class ClockSkew(t.NamedTuple):
    """Bounds on a clock's skew (s) when a file was written. They differ if the clock was adjusted around that time."""

    at_least: int
    at_most: int
    is_wrong: bool = False  # the clock was set back by an unknown amount: the file is dated in the future


class SourceClock(t.NamedTuple):
    """What is known about a source's clock, which may have been adjusted since the last shipment."""

    measured: int | None  # the current skew
    earlier: int | None  # the skew at the previous measurement
    last_shipment: float | None  # when the last backup from this source arrived
    now: float

    def skew_at(self, mtime: int, later: t.Iterable[int] = ()) -> ClockSkew | None:
        """Return the clock's skew when a file was written, or None if the clock was never measured.

        A measured skew is plausible if it places the write between the last shipment and now.

        :param later: the timestamps of newer files at the same source
        """
        known = [skew for skew in (self.measured, self.earlier) if skew is not None]
        if not known:
            return None
        fitting = [skew for skew in known if self._fits(mtime - skew)]
        if not fitting and self._fits(mtime):
            # The clock has been corrected, or was correct when the file was written.
            return ClockSkew(0, 0)
        if not fitting:
            is_wrong = self.measured is not None and mtime - self.measured > self.now + MAX_SKEW
            return ClockSkew(known[0], known[0], is_wrong)
        if max(fitting) - min(fitting) <= MAX_SKEW:
            return ClockSkew(fitting[0], fitting[0])
        at_least, at_most = min(fitting), max(fitting)
        if self.measured == at_most:
            # Setting a clock forward preserves file order, so this file is older than any file with a later timestamp.
            after_the_step = [time - at_most for time in later if not self._fits(time - at_least)]
            at_least = max([at_least, *(mtime - time + 1 for time in after_the_step)])
        return ClockSkew(min(at_least, at_most), at_most)

    def _fits(self, written: float) -> bool:
        if self.last_shipment is None:
            return False
        return self.last_shipment - MAX_SKEW <= written <= self.now + MAX_SKEW


def check_clock_skew(host: str, skew: int | None) -> Problem | None:
    """Return a warning if the skew is too large for synchronised clocks."""
    if skew is None or abs(skew) <= MAX_SKEW:
        return None
    direction = "ahead of" if skew > 0 else "behind"
    message = (
        f"the clock on {host} is {format_age(abs(skew))} {direction} the store's clock. Backup times are based on the "
        "store's clock."
    )
    return Problem("CLOCK_SKEW", message, "Correct whichever clock is wrong (timedatectl set-ntp true).", subject=host)
