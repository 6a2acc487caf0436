# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Limits the combined transfer rate of all connections in a run.

A connection waits before requesting data, never while receiving it. Servers therefore never wait for the store to read,
and waiting does not count towards any timeout.
"""

from __future__ import annotations

import math
import sys
import threading
import time

#: How much data one connection may request at a time, in seconds at the limit. Eight connections burst for 1 s.
BURST = 1 / 8
#: Minimum request size, so that round trips do not limit a connection. At low rates, fewer connections are used.
SMALLEST_BURST = 256 << 10
#: Maximum delay, in seconds, that a transfer may make up after a stall
CATCHING_UP = 0.1


class Throttle:
    """An optional, thread-safe rate limit in bytes per second."""

    def __init__(self, rate: int | None = None) -> None:
        self._rate = rate
        self._lock = threading.Lock()
        #: the time at which the rate limit will have allowed all bytes requested so far
        self._due = -math.inf

    def begin(self) -> None:
        """Start a transfer. Idle time before it does not earn extra bandwidth."""
        with self._lock:
            self._due = max(self._due, time.monotonic())

    def cap_connections(self, wanted: int) -> int:
        """Return how many of the ``wanted`` connections to use at this rate."""
        return min(wanted, max(1, self._rate // SMALLEST_BURST)) if self._rate else wanted

    def size_request(self, together: int) -> int:
        """Return the maximum request size for a connection that has ``together`` requests in flight."""
        return max(SMALLEST_BURST, int(self._rate * BURST)) // together if self._rate else sys.maxsize

    def wait_for(self, count: int) -> None:
        """Wait until the rate limit allows another ``count`` bytes."""
        if not self._rate:
            return
        with self._lock:
            now = time.monotonic()
            self._due = max(self._due + count / self._rate, now - CATCHING_UP)
            wait = self._due - now
        if wait > 0:
            time.sleep(wait)


UNLIMITED = Throttle()
