# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Fetches the progress of a transfer from the backup store, because a module returns nothing until it ends.

The module writes its latest progress line to a file on the store. The action polls that file twice a minute and saves
the line in the run's private temporary directory. No task waits for a poll, and short transfers are never polled.
"""

from __future__ import annotations

import contextlib
import copy
import secrets
import threading
import typing as t
from pathlib import Path

from ansible import constants as C
from ansible.errors import AnsibleError

from ...module_utils._store.progress import FILE_VARIABLE, LONGEST
from .._common import terminal

#: Seconds between two polls
INTERVAL = 28.0


def read_progress_line() -> str:
    """Return the progress of the current transfer, or an empty string."""
    try:
        return _locate_progress_file().read_text("utf-8")
    except OSError:
        return ""


@contextlib.contextmanager
def follow_transfer(task: t.Any, connection: t.Any, interval: float = INTERVAL) -> t.Iterator[None]:
    """Track a task's transfer while its module is running."""
    path = f"/tmp/kmsops-progress-{secrets.token_hex(16)}"
    of_task = task.environment or []
    task.environment = [*(of_task if isinstance(of_task, list) else [of_task]), {FILE_VARIABLE: path}]
    # A connection keeps the state of one command at a time.
    follower = _ProgressPoller(copy.copy(connection), path, interval)
    follower.start()
    try:
        yield
    finally:
        follower.end()
        task.environment = of_task


class _ProgressPoller(threading.Thread):
    """Copies the progress line from the store until the module finishes."""

    def __init__(self, connection: t.Any, path: str, interval: float) -> None:
        super().__init__(daemon=True)
        self._connection = connection
        self._path = path
        self._interval = interval
        self._has_ended = threading.Event()
        self._lock = threading.Lock()

    def run(self) -> None:
        while not self._has_ended.wait(self._interval):
            # The transfer does not depend on this.
            with contextlib.suppress(AnsibleError, OSError):
                self._keep(self._read())

    def end(self) -> None:
        with self._lock, contextlib.suppress(OSError):
            self._has_ended.set()
            _locate_progress_file().unlink()

    def _read(self) -> str:
        code, output, _errors = self._connection.exec_command(f"cat {self._path}", sudoable=False)
        # Login scripts may print something first.
        line = output.decode("utf-8", "replace").strip().rpartition("\n")[2]
        return "" if code else terminal.format_terminal_text(line[:LONGEST])

    def _keep(self, line: str) -> None:
        with self._lock:
            if not self._has_ended.is_set():
                _locate_progress_file().write_text(line, "utf-8")


def _locate_progress_file() -> Path:
    return Path(C.DEFAULT_LOCAL_TMP, "kmsops_progress")
