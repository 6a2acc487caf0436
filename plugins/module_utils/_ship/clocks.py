# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds out how far the clock of a source is ahead of the store's. Pure."""

from __future__ import annotations

import typing as t

from .._base.documents import utc_seconds
from .._store.backup_time import MAX_SKEW, Taken
from .._store.freshness import is_in_the_future, spoken
from .._store.manifest import Manifest

Result = t.Mapping[str, t.Any]


def hosts_to_ask(managed: t.Sequence[Result], store: str) -> list[Result]:
    """Return the hosts whose clocks are read one after the other: the sources, between two readings on the store."""
    on_store = {"name": store, "address": ""}
    return [on_store, *managed, on_store] if managed else []


def skews(answers: t.Sequence[Result]) -> dict[str, int]:
    """Return the seconds by which the clock of each source is ahead. One that did not tell its time is left out.

    :param answers: results of ``date +%s`` on :func:`hosts_to_ask`
    """
    times = [_time_in(answer) for answer in answers]
    if not times or times[0] is None or times[-1] is None:
        return {}
    found = {}
    for answer, time in zip(answers[1:-1], times[1:-1]):
        if time is not None:
            found[answer["__backup_ship_host"]["address"]] = _difference(time, times[0], times[-1])
    return found


def _time_in(answer: Result) -> int | None:
    printed = str(answer.get("stdout") or "").strip()
    return int(printed) if printed.isdecimal() else None


def _difference(time: int, before: int, after: int) -> int:
    """Return how far a clock is ahead at least, which was read between two times of the store."""
    if time > after:
        return time - after
    return min(0, time - before)


def skew_when_written(written: int, measured: int | None, last: Manifest | None, now: float) -> int | None:
    """Return how far the clock of a source was ahead when it wrote a file, or None if it was never measured.

    The clock may have been set since the last shipment. So the difference counts by which the file was written
    between then and now.

    :param last: the last backup that came from that host
    """
    earlier = last.source["clock_skew"] if last else None
    known = [skew for skew in (measured, earlier) if skew is not None]
    if not known or not last:
        return measured
    since = utc_seconds(last.published_at) - MAX_SKEW
    fitting = (skew for skew in (*known, 0) if since <= written - skew <= now + MAX_SKEW)
    return next(fitting, known[0])


def is_dated_in_the_future(written: Taken, measured: int | None, now: float) -> bool:
    """Return whether files were written by a clock that has been set back since, so that their times tell nothing."""
    return measured is not None and is_in_the_future(written.latest, now)


def warning(host: str, skew: int | None) -> str:
    """Return a sentence about a clock that differs by more than synchronised clocks do, else an empty text."""
    if skew is None or abs(skew) <= MAX_SKEW:
        return ""
    direction = "ahead of" if skew > 0 else "behind"
    return (
        f"CLOCK_SKEW: the clock of {host} is {spoken(abs(skew))} {direction} that of the store. The times of backups "
        "follow the store. Correct the clock that is wrong (timedatectl set-ntp true)."
    )
