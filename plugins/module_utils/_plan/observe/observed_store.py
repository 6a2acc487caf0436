# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Asks the planner which backups to keep when only the store can be observed, as in a timer run. No side effects."""

from __future__ import annotations

import functools
import math
import typing as t

from ..._base.parsers.json_documents import DocumentProblem, parse_utc_time
from ..._cluster.event_log import EventLog
from ..._store.backups.backup_status import BackupEntry
from ..._store.ledger.ledger_state import EventLogState
from ..._store.packed_catalogue import list_backups_for_plans
from ..facts.backup_choice import list_backups_newest_first, list_needed_backups
from ..facts.unknown_releases import NOT_SEEN, SeenReleases
from ..site import Backup, ProductionGeneration, SealTarget, Site, Store
from .node_identities import NodeIdentities
from .observed_backups import VERDICTS, Targets, TimeSettings, read_stored_backups

_NEWEST = DocumentProblem("NEWEST", "the newest that a recovery would try")
_UNKNOWN = DocumentProblem(
    "UNKNOWN_CLUSTER", "its cluster was never accepted as production: accept it, or release the backup"
)


def list_reasons_to_keep(
    entries: t.Sequence[BackupEntry],
    state: EventLogState,
    rotated_at: str,
    production: t.Mapping[str, t.Any] | None = None,
) -> dict[str, list[DocumentProblem]]:
    """Return the reasons to keep backups, keyed by backup ID.

    The planner is consulted twice: on the store as a recovery would see it, and on the records alone, in case its
    inferences from one backup to the next are wrong. An operator can release a backup only if the second check does not
    need it.

    :param entries: oldest first; among identical backups, the best copy comes last
    :param production: the production cluster as observed by this run
    """
    site = build_site_for_recovery(entries, state, rotated_at)
    known = {backup.name for backup in list_backups_newest_first(site)}
    found = {backup.name: [_UNKNOWN] for backup in site.backups if backup.name not in known}
    found.update(_explain_needed_backups(site, _read_seen_releases(state, production or {})))
    released = {entry.id for entry in entries if entry.notes.released}
    return {
        **{name: why for name, why in found.items() if name not in released},
        **_explain_needed_backups(build_site_from_manifests(entries)),
    }


def _read_seen_releases(state: EventLogState, production: t.Mapping[str, t.Any]) -> SeenReleases:
    replaced_at = {release: parse_utc_time(time) for release, time in state.upgrades.items()}
    if state.lacks_upgrade(production):
        # The upgrade is not recorded in check mode or if the disk is full.
        return SeenReleases(production["version"], {**replaced_at, state.version: math.inf})
    return SeenReleases(state.version, replaced_at)


def read_restorable_backups(
    entries: t.Iterable[BackupEntry], state: EventLogState, rotated_at: str
) -> tuple[Backup, ...]:
    """Return the backups as a failover reads them. Unlike retention, it tells identical backups apart by file name."""
    log = EventLog(state.as_dict())
    catalogue = list_backups_for_plans("", entries)
    return read_stored_backups(catalogue, log, NodeIdentities((), {}, log), TimeSettings(rotated_at))


def build_site_for_recovery(entries: t.Sequence[BackupEntry], state: EventLogState, rotated_at: str) -> Site:
    """Return the site as a recovery would see it if only the store were reachable.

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
    backups = read_stored_backups(catalogue, log, NodeIdentities((), {}, log), TimeSettings(rotated_at))
    records = [record for record in state.generations if record["accepted"]]
    accepted = tuple(ProductionGeneration(record["generation"], record["fingerprint"]) for record in records)
    return Site({}, {}, Store(backups, accepted))


def build_site_from_manifests(entries: t.Sequence[BackupEntry]) -> Site:
    """Return a site in which each backup decrypts only on the nodes listed in its own manifest or event."""
    backups = []
    for number, entry in enumerate(entries):
        sure, may = _read_recorded_targets(tuple((pair.node, pair.kind) for pair in entry.pairs))
        backups.append(
            Backup(number, "", sealed_for=sure, may_open_on=may, verified=VERDICTS.get(entry.verdict), name=entry.id)
        )
    return Site({}, {}, Store(tuple(backups)))


@functools.lru_cache(maxsize=256)
def _read_recorded_targets(pairs: tuple[tuple[str, str], ...]) -> tuple[Targets, Targets]:
    """Split (node, certainty) pairs into the targets that can certainly decrypt a backup and the targets that might."""
    sure = frozenset(SealTarget(node) for node, kind in pairs if kind in ("proved", "golden"))
    may = frozenset(SealTarget(node) for node, kind in pairs if kind == "presumed")
    return sure, may


def _explain_needed_backups(site: Site, seen: SeenReleases = NOT_SEEN) -> dict[str, list[DocumentProblem]]:
    machines: dict[str, set[str]] = {}
    for backup, target in list_needed_backups(site, seen):
        machines.setdefault(backup.name, set()).update([target.machine] if target else [])
    return {
        name: [
            DocumentProblem("LAST_PAIR", f"the newest that {', '.join(sorted(those))} can decrypt")
            if those
            else _NEWEST
        ]
        for name, those in machines.items()
    }
