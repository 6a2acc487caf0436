# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Reads the clocks of the store and the delivery hosts. The store's setup reads them too, which saves module calls."""

from __future__ import annotations

import contextlib
import time
import typing as t

from ansible.errors import AnsibleConnectionFailure

from ....module_utils._ship.source_clocks import ClockReading, compare_clocks
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._action.observation_cache import ObservationCache
from ..._plan.observe.host_reports import Result

_CLOCK = "clock"
_REUSE_SECONDS = 60


def read_clock(task: JobTask) -> JobResult:
    """If a clock cannot be read, the shipment assumes the last recorded skew."""
    began = time.monotonic()
    printed = ""
    with contextlib.suppress(AnsibleConnectionFailure):
        printed = str(task.run_program("date", "+%s").get("stdout") or "")
    note_clock(task.target, printed, began)
    return JobResult()


def note_clock(host: str, printed: str, began: float) -> None:
    """Record the time that a host has just printed, in a module call that started at the monotonic time ``began``."""
    is_time = printed.strip().isdecimal()
    reading = ClockReading(int(printed), began, time.monotonic())._asdict() if is_time else {}
    ObservationCache().put(_CLOCK, host, reading)


def list_clocks_to_read(store: str, managed: t.Sequence[Result]) -> list[str]:
    """Return the store and its managed sources, unless all their clocks have just been read."""
    hosts = list(dict.fromkeys([store, *(source["name"] for source in managed)]))
    cache = ObservationCache()
    are_known = all(cache.recall(_CLOCK, host, None, _REUSE_SECONDS) for host in hosts)
    return [] if are_known or not managed else hosts


def compute_clock_skews(store: str, managed: t.Sequence[Result]) -> dict[str, int]:
    """Return how many seconds each source's clock is ahead, by address. Clocks that were not read are omitted."""
    cache = ObservationCache()
    of_store = cache.last(_CLOCK, store)
    skews = {}
    for source in managed:
        of_source = cache.last(_CLOCK, source["name"])
        if of_store and of_source:
            skews[source["address"]] = compare_clocks(ClockReading(**of_source), ClockReading(**of_store))
    return skews
