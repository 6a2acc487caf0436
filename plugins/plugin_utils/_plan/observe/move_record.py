# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Converts a production move to and from its event log record. No side effects."""

from __future__ import annotations

from ....module_utils._cluster.event_log import EventLog
from ....module_utils._cluster.log_records import MoveRecord
from ..site import Move, SealTarget


def build_move_record(move: Move | None) -> MoveRecord:
    """Return an event's ``move`` value, which is empty if the move has finished."""
    if not move:
        return {}
    return {
        "hosts": list(move.hosts),
        "target": move.target,
        "leaving": sorted(move.leaving),
        "dead": sorted(move.dead),
        "machines": [{"platform_id": machine, "version": release} for machine, release in sorted(move.machines)],
        "redirected": move.redirected,
    }


def read_recorded_move(log: EventLog, production: str) -> Move | None:
    """Return the move recorded in the event log, unless running nodes show that production has been replaced."""
    record = log.move
    if not record or log.production != production:
        return None
    machines = record.get("machines") or ()
    return Move(
        hosts=tuple(record["hosts"]),
        target=record.get("target") or "",
        leaving=frozenset(record.get("leaving") or ()),
        dead=frozenset(record.get("dead") or ()),
        machines=frozenset(SealTarget(one.get("platform_id") or "", one.get("version") or "") for one in machines),
        redirected=bool(record.get("redirected")),
    )
