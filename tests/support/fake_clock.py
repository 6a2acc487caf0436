# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A clock that only moves when somebody sleeps."""

from __future__ import annotations

import threading
import time

import pytest


class FakeClock:
    """Replaces ``time.monotonic`` and ``time.sleep``. Threads that sleep at the same time share that time."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        self.now = 0.0
        self._lock = threading.Lock()
        self._seen = threading.local()
        monkeypatch.setattr(time, "monotonic", self._read)
        monkeypatch.setattr(time, "sleep", self._sleep)

    def _read(self) -> float:
        self._seen.now = now = self.now
        return now

    def _sleep(self, seconds: float) -> None:
        with self._lock:
            self.now = max(self.now, getattr(self._seen, "now", self.now) + seconds)
            self._seen.now = self.now
