# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds and parses the single event that covers all backups found to be still intact. No side effects.

The event has the kind ``verified``, because releases up to 0.5 treat an unknown kind as damage. They ignore its
subject.
"""

from __future__ import annotations

import bisect
import itertools
import typing as t

from ..document_formats import fits_format
from .events import Event

#: The subject of the event
UNCHANGED = "backups"
#: Maximum number of backups per event, which keeps the line well below the length limit
MOST_UNCHANGED = 20_000


def build_unchanged_data(read: t.Collection[str], stored: t.Iterable[str]) -> dict[str, t.Any]:
    """Return the event's data, which lists the first and last ID of each range of backups that was read."""
    rows = [list(names) for was_read, names in itertools.groupby(sorted(stored), read.__contains__) if was_read]
    return {"verdict": "ok", "count": len(read), "read": [[names[0], names[-1]] for names in rows]}


def list_unchanged_backups(event: Event, stored: t.Iterable[str]) -> list[str]:
    """Return the backups covered by a combined ``verified`` event, out of those in the store at the time."""
    rows = event.data.get("read") or []
    if event.subject != UNCHANGED or event.data.get("verdict") != "ok" or not fits_format(rows, [[str]], True):
        return []
    names = sorted(stored)
    found = []
    for row in filter(None, rows):
        found += names[bisect.bisect_left(names, row[0]) : bisect.bisect_right(names, row[-1])]
    return found
