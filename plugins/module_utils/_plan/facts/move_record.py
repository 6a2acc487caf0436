# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Writes a move of production as the event log keeps it, and reads it again. Pure."""

from __future__ import annotations

from ..._cluster.event_log import EventLog
from ..._cluster.log_records import MoveRecord
from ..site import Move, SealTarget


def build_move_record(move: Move | None) -> MoveRecord:
    """Return the value ``move`` of an event. It is empty if the move is over."""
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
    """Return the move in an event log, unless living nodes tell that the cluster is no longer production."""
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
