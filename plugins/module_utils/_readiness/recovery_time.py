# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Estimates how long a recovery takes, from the rehearsals and recoveries that have passed. No side effects."""

from __future__ import annotations

import typing as t

from .._base.output import formatting

Drill = t.Mapping[str, t.Any]

#: Number of drills that count, which are the newest ones.
COUNTED = 5
#: Steps that take longer with a larger backup.
BY_SIZE = frozenset(("copy", "restore"))
#: Factor by which a real recovery may take longer than the slowest drill.
MARGIN = 1.25


def estimate_recovery_time(drills: t.Iterable[Drill], size: int) -> tuple[int | None, int | None, str]:
    """Return the shortest and longest expected time (s) for a backup of ``size`` bytes, and the estimate's basis.

    Time spent waiting for operators is excluded.
    """
    measured = [
        drill for drill in drills if drill.get("result") == "passed" and drill["recovery_time"]["seconds"] is not None
    ]
    measured = sorted(measured, key=lambda drill: str(drill["began"]))[-COUNTED:]
    if not measured:
        return None, None, "no rehearsal has passed yet"
    times = [_scale_recovery_time(drill, size) for drill in measured]
    last = formatting.format_time(measured[-1]["began"], clock=False)
    basis = f"{len(measured)} restores, the last on {last}" if len(measured) > 1 else f"one restore on {last}"
    scaled = f", scaled to a backup of {formatting.format_size(size)}" if size else ""
    return int(min(times)), int(max(times) * MARGIN), basis + scaled


def _scale_recovery_time(drill: Drill, size: int) -> float:
    """Return how long a drill's recovery would take with a backup of a different size."""
    then = int((drill.get("backup") or {}).get("bytes") or 0)
    by_size = sum(float(step["seconds"]) for step in drill.get("steps") or () if step["name"] in BY_SIZE)
    growth = size / then - 1 if size and then else 0.0
    return float(drill["recovery_time"]["seconds"]) + by_size * growth
