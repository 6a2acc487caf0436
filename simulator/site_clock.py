# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The clock of a simulated site (:mod:`playbook_site`), which can be ahead of the system clock.

:func:`install` patches ``time.time`` and ``datetime.now``. Call it before other modules import these names. Files get
their times from the system clock until :func:`stamp` corrects them.
"""

from __future__ import annotations

import contextlib
import datetime
import os
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

#: The system clock, even after :func:`install`.
machine_time = time.time
_Real = datetime.datetime
_ahead = [0.0]


class _Kind(type(_Real)):  # type: ignore[misc]
    """Makes ``isinstance`` accept datetimes that were created in C or before the clock was installed."""

    def __instancecheck__(cls, one: Any) -> bool:
        return isinstance(one, _Real)


class _Datetime(_Real, metaclass=_Kind):
    @classmethod
    def now(cls, tz: datetime.tzinfo | None = None) -> Any:
        return cls.fromtimestamp(time.time(), tz)


_Datetime.__name__ = _Datetime.__qualname__ = "datetime"


def install() -> None:
    """Let this process use the clock of the site."""
    time.time = lambda: machine_time() + _ahead[0]
    datetime.datetime = _Datetime  # type: ignore[misc]


def put_ahead(seconds: float) -> None:
    """Set how far the clock of the site is ahead of the system clock."""
    _ahead[0] = seconds


@contextlib.contextmanager
def wrong_by(seconds: float) -> Iterator[None]:
    """Let this process have the clock of a host that is so far ahead of the site."""
    right = _ahead[0]
    put_ahead(right + seconds)
    try:
        yield
    finally:
        put_ahead(right)


def stamp(top: Path, since: float, ahead: float) -> None:
    """Move the times of files below ``top`` that were written after ``since`` (system time) by ``ahead`` seconds."""
    if not ahead:
        return
    for directory, _names, files in os.walk(top, topdown=False):
        for path in (*(os.path.join(directory, name) for name in files), directory):
            found = os.lstat(path)
            # If a module has set the time of a file itself, mtime and ctime differ.
            if found.st_ctime >= since and abs(found.st_mtime - found.st_ctime) < 1:
                moment = found.st_mtime_ns + int(ahead * 1e9)
                os.utime(path, ns=(moment, moment), follow_symlinks=False)
