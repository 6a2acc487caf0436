# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explains which backups a recovery may need, using only the store's records. No side effects."""

from __future__ import annotations

import functools
import math
import typing as t

from ..._base.parsers.json_documents import parse_utc_time
from ..._base.problems import Problem
from ..._cluster.event_log import EventLog
from ..._cluster.recorded_nodes import RecordedNodes, SealTarget
from ..backups.backup_status import BackupEntry
from ..backups.known_backups import Backup, sort_newest_first
from ..backups.stored_backups import VERDICTS, Targets, TimeSettings, read_stored_backups
from ..ledger.ledger_state import EventLogState
from ..packed_catalogue import list_backups_for_plans
from .needed_backups import list_needed_backups
from .unknown_releases import NOT_SEEN, SeenReleases

_NEWEST = Problem("NEWEST", "the newest that a recovery would try")
_UNKNOWN = Problem("UNKNOWN_CLUSTER", "its cluster was never accepted as production: accept it, or release the backup")


def list_reasons_to_keep(
    entries: t.Sequence[BackupEntry],
    state: EventLogState,
    rotated_at: str,
    production: t.Mapping[str, t.Any] | None = None,
) -> dict[str, list[Problem]]:
    """Return the reasons to keep backups, keyed by backup ID.

    The selection is made twice: on the store as a recovery would see it, and on the records alone, in case the
    inferences from one backup to the next are wrong. An operator can release a backup only if the second check does not
    need it.

    :param entries: oldest first; among identical backups, the best copy comes last
    :param production: the production cluster as observed by this run
    """
    backups = read_backups_for_recovery(entries, state, rotated_at)
    newest_first = sort_production_backups(backups, state)
    known = {backup.name for backup in newest_first}
    found = {backup.name: [_UNKNOWN] for backup in backups if backup.name not in known}
    found.update(_explain_needed_backups(newest_first, _read_seen_releases(state, production or {})))
    released = {entry.id for entry in entries if entry.notes.released}
    return {
        **{name: why for name, why in found.items() if name not in released},
        **_explain_needed_backups(read_backups_from_manifests(entries)[::-1]),
    }


def _read_seen_releases(state: EventLogState, production: t.Mapping[str, t.Any]) -> SeenReleases:
    replaced_at = {release: parse_utc_time(time) for release, time in state.upgrades.items()}
    if state.lacks_upgrade(production):
        # The upgrade is not recorded in check mode or if the disk is full.
        return SeenReleases(production["version"], {**replaced_at, state.version: math.inf})
    return SeenReleases(state.version, replaced_at)


def read_backups_for_recovery(
    entries: t.Sequence[BackupEntry], state: EventLogState, rotated_at: str
) -> tuple[Backup, ...]:
    """Return the backups as a recovery would see them if only the store were reachable.

    :param entries: see :func:`list_reasons_to_keep`
    """
    log = EventLog(state.as_dict())
    # Identical backups count as one, with the age of the first copy.
    last_copy_first = sorted(entries, key=lambda entry: (entry.first, entry.id), reverse=True)
    first = {entry.content: entry for entry in last_copy_first}
    best_copies = {entry.content: entry for entry in entries if entry.content and entry.manifest}
    catalogue = list_backups_for_plans("", best_copies.values())
    for backup, content in zip(catalogue, best_copies):
        oldest = first[content]
        backup.update(oldest.arrival, first_published=None, taken=oldest.taken, pin=None, suspect=())
    return read_stored_backups(catalogue, log, RecordedNodes.from_log(log), TimeSettings(rotated_at))


def sort_production_backups(backups: t.Sequence[Backup], state: EventLogState) -> list[Backup]:
    """Return the backups of all current and former production clusters, newest first.

    Modules alone do not record production. The cluster that made the latest backup then counts as production.
    """
    recorded = {record["fingerprint"]: record["generation"] for record in state.generations if record["accepted"]}
    return sort_newest_first(backups, recorded or {backup.cluster: 1 for backup in backups[-1:]})


def read_backups_from_manifests(entries: t.Sequence[BackupEntry]) -> list[Backup]:
    """Return backups that each decrypt only on the nodes listed in their own manifest or event."""
    backups = []
    for number, entry in enumerate(entries):
        sure, may = _read_recorded_targets(tuple((pair.node, pair.kind) for pair in entry.pairs))
        backups.append(
            Backup(number, "", sealed_for=sure, may_open_on=may, verified=VERDICTS.get(entry.verdict), name=entry.id)
        )
    return backups


@functools.lru_cache(maxsize=256)
def _read_recorded_targets(pairs: tuple[tuple[str, str], ...]) -> tuple[Targets, Targets]:
    """Split (node, certainty) pairs into the targets that can certainly decrypt a backup and the targets that might."""
    sure = frozenset(SealTarget(node) for node, kind in pairs if kind in ("proved", "golden"))
    may = frozenset(SealTarget(node) for node, kind in pairs if kind == "presumed")
    return sure, may


def _explain_needed_backups(
    newest_first: t.Sequence[Backup], seen: SeenReleases = NOT_SEEN
) -> dict[str, list[Problem]]:
    machines: dict[str, set[str]] = {}
    for backup, target in list_needed_backups(newest_first, seen):
        machines.setdefault(backup.name, set()).update([target.machine] if target else [])
    return {
        name: [Problem("LAST_PAIR", f"the newest that {', '.join(sorted(those))} can decrypt") if those else _NEWEST]
        for name, those in machines.items()
    }
