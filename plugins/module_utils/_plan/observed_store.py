# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Asks the planner which backups must stay, when only the store can be observed, as from a timer. Pure."""

from __future__ import annotations

import typing as t

from .._base.documents import Problem
from .._cluster.event_log import EventLog
from .._store.backup_status import Entry
from .._store.compatibility import describe
from .._store.ledger import Folded
from .backups import needs, newest_first
from .identities import Identities
from .observed_backups import VERDICTS, Times, stored
from .site import Accepted, Backup, Seat, Site, Store

_NEWEST = Problem("NEWEST", "the newest that a recovery would try")
_UNKNOWN = Problem("UNKNOWN_CLUSTER", "its cluster was never accepted as production: accept it, or release the backup")


def needed(entries: t.Sequence[Entry], state: Folded, rotated_at: str) -> dict[str, list[Problem]]:
    """Return the reasons to keep backups, by their IDs.

    The planner is asked twice: about the store as a recovery would see it, and about the records alone, in case its
    conclusions from one backup to the next are wrong. A person can release what only the first answer keeps.

    :param entries: oldest first; of equal backups, the best copy comes last
    """
    site = _for_recovery(entries, state, rotated_at)
    known = {one.name for one in newest_first(site)}
    found = {one.name: [_UNKNOWN] for one in site.backups if one.name not in known}
    found.update(_reasons(site))
    released = {one.id for one in entries if one.notes.released}
    return {**{name: why for name, why in found.items() if name not in released}, **_reasons(as_recorded(entries))}


def _for_recovery(entries: t.Sequence[Entry], state: Folded, rotated_at: str) -> Site:
    log = EventLog(state.as_dict())
    # Equal backups count as one, which arrived with the first of them.
    arrival = {one.content: one.first[0] for one in sorted(entries, key=lambda one: one.first, reverse=True)}
    catalogue = [
        dict(
            describe(one.manifest, one.pairs),
            published=True,
            verdict=one.verdict,
            sequence=arrival[content],
            suspect=(),
        )
        for content, one in {one.content: one for one in entries}.items()
        if content and one.manifest
    ]
    backups = stored(catalogue, log, Identities((), {}, log), Times(rotated_at))
    accepted = tuple(Accepted(one["generation"], one["fingerprint"]) for one in state.generations if one["accepted"])
    return Site({}, {}, Store(backups, accepted))


def as_recorded(entries: t.Sequence[Entry]) -> Site:
    """Each backup opens on the nodes that its own manifest or event names, even if the manifest is lost."""
    backups = []
    for number, one in enumerate(entries):
        sure = frozenset(Seat(pair.node) for pair in one.pairs if pair.kind in ("proved", "golden"))
        may = frozenset(Seat(pair.node) for pair in one.pairs if pair.kind == "presumed")
        backups.append(Backup(number, "", sealed=sure, copies=may, whole=VERDICTS.get(one.verdict), name=one.id))
    return Site({}, {}, Store(tuple(backups)))


def _reasons(site: Site) -> dict[str, list[Problem]]:
    machines: dict[str, set[str]] = {}
    for backup, seat in needs(site):
        machines.setdefault(backup.name, set()).update([seat.machine] if seat else [])
    return {
        name: [Problem("LAST_PAIR", f"the newest that {', '.join(sorted(those))} can open") if those else _NEWEST]
        for name, those in machines.items()
    }
