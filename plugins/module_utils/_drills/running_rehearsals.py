# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Determines from their records which rehearsals may still be running, or were interrupted. No side effects.

A killed run leaves the same record as an active one, so a rehearsal counts as running until its step is overdue.
"""

from __future__ import annotations

import typing as t

from .._base.parsers.json_documents import format_utc_time, parse_utc_time
from .._store.backups.backup_time import is_in_the_future
from .._store.drill_kinds import is_rehearsal
from .._store.rehearsal_progress import RunningRehearsal
from .drill_record import ABORTED, PASSED, Drill, find_running_step
from .rehearsal_scope import read_scope

#: Minutes that the tasks of a step wait by default. Reading and copying a backup have no limit of their own.
_STEP_MINUTES = {
    "verify": 120, "copy": 120, "create": 35, "restore": 150, "start": 30, "prove": 5,
    "check": 30, "expand": 60, "clean up": 25,
}  # fmt: skip
#: Minutes for observing and planning between two steps
_MARGIN_MINUTES = 10


def find_running_rehearsals(drills: t.Sequence[Drill], now: float) -> dict[str, RunningRehearsal]:
    """Return the running rehearsals, keyed by node. ``drills`` is oldest first; later runs supersede earlier ones."""
    last = {str(drill.get("node")): drill for drill in drills}
    last_passed = {str(drill.get("node")): drill for drill in drills if drill.get("result") == PASSED}
    found = {}
    for node, drill in last.items():
        if drill.get("result") != ABORTED or not is_rehearsal(drill):
            continue
        step = find_running_step(drill)
        if drill["steps"] and not step:
            # Its last step has failed. If that was the clean-up, the run itself has to say what is left.
            continue
        progress = parse_utc_time(drill["steps"][-1]["began"] if step else drill["began"])
        scope = read_scope(drill)
        repeats = {"check": len(scope.checks), "expand": len(scope.spares)}.get(step, 1)
        due = progress + _compute_time_limit(step, repeats, last_passed.get(node, {}))
        if now <= due and not is_in_the_future(progress, now):
            found[node] = RunningRehearsal(drill["id"], step, format_utc_time(due), scope.spares)
    return found


def list_interrupted_rehearsals(drills: t.Sequence[Drill], now: float, node: str, own_id: str) -> list[Drill]:
    """Return the rehearsals that have not ended and are no longer running.

    :param node: the node on which the calling run has worked, so that no other rehearsal can still be using it
    :param own_id: the ID of the calling run's open record, or ""
    """
    elsewhere = [one.record for name, one in find_running_rehearsals(drills, now).items() if name != node]
    unfinished = (drill for drill in drills if drill["result"] == ABORTED and is_rehearsal(drill))
    return [drill for drill in unfinished if drill["id"] not in (own_id, *elsewhere)]


def _compute_time_limit(step: str, repeats: int, last_passed: Drill) -> float:
    """Return a step's time limit in seconds. A slow site is allowed twice the time that it needed before."""
    needed = [float(entry["seconds"]) for entry in last_passed.get("steps", ()) if entry["name"] == step]
    return max(_STEP_MINUTES.get(step, 0) * repeats * 60, 2 * max(needed, default=0)) + _MARGIN_MINUTES * 60
