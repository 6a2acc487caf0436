# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Estimates how long a recovery takes, from the rehearsals and recoveries that have passed. No side effects."""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.formatting import format_seconds, format_size, format_time
from .readiness_input import ReadinessInput

Drill = t.Mapping[str, t.Any]

#: Number of drills that count, which are the newest ones.
COUNTED = 5
#: Steps that take longer with a larger backup.
BY_SIZE = frozenset(("copy", "restore"))
#: Factor by which a real recovery may take longer than the slowest drill.
MARGIN = 1.25


def estimate_recovery_time(known: ReadinessInput) -> dict[str, t.Any]:
    """Return the report's ``recovery_time``, in seconds. Time spent waiting for operators is excluded."""
    target = known.recovery_time_target
    passed = [drill for drill in known.drills if drill.get("result") == "passed"]
    measured = [drill for drill in passed if drill["recovery_time"]["seconds"] is not None]
    measured = sorted(measured, key=lambda drill: str(drill["began"]))[-COUNTED:]
    if not measured:
        return {"low": None, "high": None, "target": target, "met": None, "based_on": "no rehearsal has passed yet"}

    size = known.chosen_backup.size if known.chosen_backup else 0
    times = [_scale_recovery_time(drill, size) for drill in measured]
    last = format_time(measured[-1]["began"], clock=False)
    basis = f"{len(measured)} restores, the last on {last}" if len(measured) > 1 else f"one restore on {last}"
    if size:
        basis += f", scaled to a backup of {format_size(size)}"
    # The upper estimate lasts until all clients have switched over.
    if ttl := read_ttl(known.drills):
        basis += f", plus {format_seconds(ttl)} for the service name's TTL"
    high = int(max(times) * MARGIN) + ttl
    met = None if target is None else high <= target
    return {"low": int(min(times)), "high": high, "target": target, "met": met, "based_on": basis}


def _scale_recovery_time(drill: Drill, size: int) -> float:
    """Return how long a drill's recovery would take with a backup of a different size."""
    then = int((drill.get("backup") or {}).get("bytes") or 0)
    by_size = sum(float(step["seconds"]) for step in drill.get("steps") or () if step["name"] in BY_SIZE)
    growth = size / then - 1 if size and then else 0.0
    return float(drill["recovery_time"]["seconds"]) + by_size * growth


def read_ttl(drills: t.Sequence[Drill]) -> int:
    """Return how long clients may cache the old address (s). A failed test may not have recorded this."""
    passed = list_passed_rehearsals(drills)
    if not passed or not passed[-1].get("redirection"):
        return 0
    tries = [*list_working_redirections(passed)[-1:], passed[-1]["redirection"]]
    return max(int(one.get("ttl", 0)) for one in tries)


def list_passed_rehearsals(drills: t.Sequence[Drill]) -> list[Drill]:
    return [drill for drill in drills if drill.get("result") == "passed" and not _is_recovery(drill)]


def list_working_redirections(drills: t.Sequence[Drill]) -> list[Drill]:
    tries = [drill["redirection"] for drill in drills if drill.get("redirection")]
    return [one for one in tries if not one["problem"]]


def _is_recovery(drill: Drill) -> bool:
    return drill.get("scenario") == "failover" or str(drill.get("id")).startswith("recovery-")
