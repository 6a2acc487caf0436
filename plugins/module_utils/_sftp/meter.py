# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Counts the bytes that a run transfers and reports progress."""

from __future__ import annotations

import contextlib
import resource
import time
import typing as t

from ansible.module_utils.common.text.formatters import bytes_to_human

from .throttle import Throttle


class TransferMeter:
    """Statistics for all transfers in a run. ``rate_limit`` is in bytes per second."""

    def __init__(self, say: t.Callable[[str], None], rate_limit: int | None = None) -> None:
        self.say = say
        self.throttle = Throttle(rate_limit)
        self.bytes = self.resent = self.workers = 0
        self.seconds = 0.0

    @contextlib.contextmanager
    def timing(self, name: str, total: int) -> t.Iterator[None]:
        """Measure one transfer of ``total`` bytes."""
        self._name = name
        self._total = total
        self._done = 0
        self._began = self._reported_at = time.monotonic()
        self.throttle.begin()
        self.say(f"{name}: {bytes_to_human(total)} to transfer")
        try:
            yield
        finally:
            self.seconds += time.monotonic() - self._began

    def count(self, count: int, connections: int = 1) -> None:
        """Count transferred bytes, and report progress every ten seconds and on completion."""
        self.bytes += count
        self._done += count
        self.workers = max(self.workers, connections)
        now = time.monotonic()
        left = self._total - self._done
        if not left or now - self._reported_at >= 10:
            self._reported_at = now
            rate = self._done / max(now - self._began, 0.001)
            done = f"{bytes_to_human(self._done)} of {bytes_to_human(self._total)}"
            self.say(f"{self._name}: {done}, {bytes_to_human(rate)}/s, about {left / rate / 60:.0f} min left")

    def returns(self) -> dict[str, t.Any]:
        """Return the statistics as module return values."""
        peak = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss * 1024
        counted = {"bytes": self.bytes, "resent": self.resent, "workers": self.workers}
        return {**counted, "seconds": round(self.seconds, 3), "peak_rss": peak}
