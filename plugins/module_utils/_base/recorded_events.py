# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Collects the events that a module call appends to event logs, so that the controller can sign exactly those."""

from __future__ import annotations

import typing as t

#: The key in a module's result. The action plugin removes it.
RESULT_KEY = "recorded_events"


class RecordedEvents(t.TypedDict):
    """The events that one module call has appended to one cluster's log."""

    #: Ranges of sequence numbers as ``[first, last]``. Other runs may have written between them.
    written: list[list[int]]
    #: The hash of the last of these events
    head: str


_BY_CLUSTER: dict[str, RecordedEvents] = {}


def note_events(cluster_id: str, first: int, last: int, head: str) -> None:
    """Note consecutive events that have reached the disk."""
    written = _BY_CLUSTER[cluster_id]["written"] if cluster_id in _BY_CLUSTER else []
    if written and written[-1][1] == first - 1:
        first = written.pop()[0]
    written.append([first, last])
    _BY_CLUSTER[cluster_id] = RecordedEvents(written=written, head=head)


def take_result() -> dict[str, t.Any]:
    """Return the entry for a module's result, which is empty if nothing was recorded, and forget the events."""
    by_cluster = dict(_BY_CLUSTER)
    _BY_CLUSTER.clear()
    return {RESULT_KEY: by_cluster} if by_cluster else {}
