# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Compares the records of passed rehearsals with the event log. No side effects.

A record is a plain file, whereas the event log is hash-chained and can be signed. Only good news needs confirmation.
"""

from __future__ import annotations

import typing as t

from ...module_utils._base.names import normalise_name
from ...module_utils._base.parsers.json_documents import parse_utc_time
from ...module_utils._cluster.event_log import EventLog
from ...module_utils._drills.drill_record import PASSED, Drill
from ...module_utils._store.drill_kinds import is_rehearsal
from ...module_utils._store.ledger.events import ORIGIN

#: Seconds by which an event may lie outside its rehearsal, because the store's clock may be corrected meanwhile
_TOLERANCE = 300


class KeyCheck(t.NamedTuple):
    """A ``proved`` event."""

    node: str
    time: float


def list_unconfirmed_rehearsals(drills: t.Iterable[Drill], log: EventLog) -> list[str]:
    """Return the IDs of the passed rehearsals during which the event log recorded no key check on their node.

    The backup is not compared, because the record and the event may refer to different copies of it.
    """
    checks = [_read_key_check(proof) for proof in log.proofs]
    passed = (drill for drill in drills if drill["result"] == PASSED and is_rehearsal(drill))
    return [drill["id"] for drill in passed if not _has_key_check(drill, checks)]


def _read_key_check(proof: t.Mapping[str, t.Any]) -> KeyCheck:
    """Return an event with its original time. A second store records the event only when it is replicated."""
    first_recorded = (proof.get(ORIGIN) or {}).get("time") or proof["recorded_at"]
    return KeyCheck(proof["node"], parse_utc_time(first_recorded))


def _has_key_check(drill: Drill, checks: t.Iterable[KeyCheck]) -> bool:
    # If the clock was set back, a step may be dated after the end or before the beginning.
    moments = [drill["began"], drill["ended"], *(step["began"] for step in drill["steps"])]
    times = [parse_utc_time(moment) for moment in moments if moment]
    earliest, latest = min(times) - _TOLERANCE, max(times) + _TOLERANCE
    node = normalise_name(drill["node"])
    return any(check.node == node and earliest <= check.time <= latest for check in checks)
