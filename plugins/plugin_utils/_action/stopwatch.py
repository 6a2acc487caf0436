# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Records how long a run waits for DSM and for the site. The remaining time is the collection's own overhead.

The records are kept in the private temporary directory that Ansible creates for each run and deletes afterwards.
"""

from __future__ import annotations

import contextlib
import json
import os
import time
import typing as t

from ansible import constants as C

from ...module_utils._base.output.tables import group_by_key
from ...module_utils._drills.time_to_serve import RunTime

Data = dict[str, t.Any]


class Stopwatch:
    """Timing records shared by all workers of an Ansible process. Read and write errors are ignored."""

    def __init__(self, path: str | None = None, clock: t.Callable[[], float] = time.time) -> None:
        self._path = path or os.path.join(C.DEFAULT_LOCAL_TMP, "kmsops_stopwatch")
        self._clock = clock

    def note_vendor(self, seconds: float) -> None:
        """Record time spent waiting for DSM."""
        self._write(vendor=seconds)

    def note_attempt(self, task: str) -> None:
        """Record one poll of the service name. The time between a task's first and last poll counts as waiting."""
        self._write(task=task)

    def note_site_command(self, result: t.Mapping[str, t.Any]) -> None:
        """Record the run time of one of the site's commands, from the result of ``ansible.builtin.command``."""
        self._write(site=_parse_delta(str(result.get("delta") or "")))

    def note_site_tasks(self, is_running: bool) -> None:
        """Record the start or the end of one of the site's task files."""
        starts = [note["at"] for note in self._read() if note.get("starts_tasks")]
        if is_running:
            self._write(starts_tasks=True)
        elif starts:
            self._write(site=self._clock() - starts[-1])

    def since(self, began: float) -> RunTime:
        """Return the breakdown of the time elapsed since ``began``."""
        notes = [note for note in self._read() if note["at"] >= began]
        attempts = group_by_key((note["task"], note["at"]) for note in notes if "task" in note)
        waited = sum(max(times) - min(times) for times in attempts.values())
        return RunTime(
            id=f"{began:.3f}",
            seconds=self._clock() - began,
            vendor=sum(note.get("vendor", 0.0) for note in notes),
            site=sum(note.get("site", 0.0) for note in notes) + waited,
        )

    def _write(self, **note: t.Any) -> None:
        with contextlib.suppress(OSError), open(self._path, "a", encoding="utf-8") as handle:
            handle.write(json.dumps({"at": self._clock(), **note}) + "\n")

    def _read(self) -> list[Data]:
        notes: list[Data] = []
        with contextlib.suppress(OSError, ValueError), open(self._path, encoding="utf-8") as handle:
            for line in handle:
                notes.append(json.loads(line))
        return notes


def measure_run_time(began: float) -> RunTime | dict[str, object]:
    """Return the ``run`` option for the ``drill`` module, or {} for a run that is not timed."""
    return Stopwatch().since(began) if began else {}


def _parse_delta(delta: str) -> float:
    """Convert a duration such as ``0:01:02.5`` to seconds. Return 0 for a command that did not start."""
    try:
        hours, minutes, seconds = map(float, delta.split(":"))
    except ValueError:
        return 0.0
    return hours * 3600 + minutes * 60 + seconds
