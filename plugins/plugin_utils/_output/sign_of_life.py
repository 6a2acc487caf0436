# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Prints a line every minute while a task is running, because Ansible is silent during a join or a restore."""

from __future__ import annotations

import queue
import threading
import typing as t

from . import transfer_progress


class SignOfLife:
    """A single thread for the whole run. It only wakes when a task begins or a minute has passed.

    :param minute: the interval between lines, in seconds
    """

    def __init__(self, display: t.Callable[[str], None], minute: float = 60.0) -> None:
        self._display = display
        self._minute = minute
        #: names of the tasks that begin; None ends the thread
        self._tasks: queue.SimpleQueue[str | None] = queue.SimpleQueue()
        self._thread = threading.Thread(target=self._follow, daemon=True)
        self._thread.start()

    def begin(self, task: str) -> None:
        """Start timing the next task."""
        self._tasks.put(task)

    def end(self) -> None:
        """Stop printing."""
        self._tasks.put(None)
        self._thread.join()

    def _follow(self) -> None:
        task = self._tasks.get()
        while task is not None:
            task = self._task_after(task)

    def _task_after(self, task: str) -> str | None:
        """Wait for the next task and return its name, printing a line every minute in the meantime."""
        minutes = 0
        while True:
            try:
                return self._tasks.get(timeout=self._minute)
            except queue.Empty:
                minutes += 1
                doing = filter(None, (task, transfer_progress.read_progress_line()))
                self._display(f"Still running after {minutes} min: {'. '.join(doing)}")
