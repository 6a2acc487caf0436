# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Combines each backup's directory with its event log record, and orders backups by age. No side effects.

Backups with identical content count as one backup, dated by the first copy. Production backups rank as newer than
backups from any other cluster. Within a cluster, :mod:`backup_time` determines the order.
"""

from __future__ import annotations

import functools
import typing as t
from dataclasses import dataclass, field

from ..._base.output.formatting import format_count
from ..._base.problems import Problem
from ..._cluster.log_records import BackupRecord
from ..ledger.events import list_manifest_contradictions
from ..ledger.ledger_state import STRAY, EventLogState
from ..retention.pins import NO_NOTES, BackupNotes
from . import backup_time
from .backup_result import read_sealing_facts
from .backup_time import BackupArrival, BackupPosition, BackupTime
from .manifest import Manifest
from .node_compatibility import BackupNodePair, list_node_pairs, read_recorded_sealing_facts
from .suspects import is_audit_log

#: Codes of backups that are never changed: from another cluster, or from a newer release.
FOREIGN = ("FOREIGN", "NEWER_SCHEMA", "UNKNOWN_SCHEMA")


@dataclass
class BackupEntry:
    """A directory in ``backups/``."""

    id: str
    state: str  # published, incomplete (no manifest), failed (unusable manifest) or removing
    manifest: Manifest | None
    problems: list[Problem]
    notes: BackupNotes = NO_NOTES
    verdict: str = "failed"  # or ok, or unverified
    record: BackupRecord = field(default_factory=BackupRecord)  # in the event log
    pairs: t.Sequence[BackupNodePair] = ()  # how certain it is that each node can decrypt it
    content: str = ""  # equal for identical backups; "" if there is no trusted manifest
    rank: int = 0  # of its cluster, see :meth:`ledger.Folded.rank`
    first: tuple[int, str] = (0, "")  # number and time of the first publication of its content
    suspect: t.Sequence[Problem] = ()  # why it must not be relied on until it is cleared

    @property
    def arrival(self) -> dict[str, t.Any]:
        """The first publication of this backup's content, described with the same keys as a manifest."""
        return {"sequence": self.first[0], "published_at": self.first[1]}

    @functools.cached_property
    def taken(self) -> BackupTime:
        """When the backup was taken. The value is cached, so do not read it before :func:`apply_event_log`."""
        if self.manifest:
            return backup_time.read_manifest_time(self.manifest, self.first[1])
        return backup_time.read_record_time(self.id, self.record)

    @property
    def usable(self) -> bool:
        return self.verdict != "failed"

    @property
    def not_checked(self) -> str:
        """The reason why a verified backup is not known to be complete. Empty for all other backups."""
        if self.verdict != "ok" or self.manifest is None:
            return ""
        # Not every recorded verdict includes this. The manifest records what was checked when the backup arrived.
        at_arrival = "its format was not known when it arrived" if self.manifest.structure == "unknown" else ""
        return str(self.record.get("not_checked", at_arrival))

    @property
    def foreign(self) -> bool:
        return bool(self.select_problems(*FOREIGN))

    def select_problems(self, *codes: str) -> list[Problem]:
        return [problem for problem in self.problems if problem.code in codes]


def apply_event_log(entry: BackupEntry, state: EventLogState, log_damaged: bool) -> BackupEntry:
    """Add the event log's information to a backup entry, and return the entry."""
    name = entry.id
    manifest = entry.manifest
    entry.record = record = state.backups.get(name, {})
    entry.rank = state.rank(manifest.fingerprint if manifest else record.get("fingerprint"), record.get("sequence", 0))
    entry.first = (manifest.sequence, manifest.published_at) if manifest else (int(name[:8]), "")
    if manifest and not manifest.is_backup:
        message = f"{name} is not a backup: {manifest.files[0].path} only contains another file's checksum"
        entry.problems.append(Problem("CHECKSUM_FILE", message))
        return entry
    if manifest:
        entry.pairs = list_node_pairs(read_sealing_facts(manifest), state.opened)
        entry.suspect = _list_suspicions(manifest, state)
    differing = list_manifest_contradictions(manifest, record) if manifest else []
    if differing:
        facts = ", ".join(fact for fact in differing if fact != "manifest") or "times, members or provenance"
        message = f"the manifest of {name} differs from the event log ({facts}), so one of them was modified"
        entry.problems.append(Problem("TAMPERED", message))
    if differing or not manifest:
        # The backup may be repaired later, and the event log still shows which nodes need it.
        entry.pairs = list(
            dict.fromkeys([*entry.pairs, *list_node_pairs(read_recorded_sealing_facts(name, record), state.opened)])
        )
        return entry
    entry.content = manifest.content
    entry.verdict = record.get("verdict", "unverified")
    earlier = state.find_first_arrival(manifest.digest) or entry.first
    if earlier[0] < manifest.sequence:
        entry.first = earlier
    if log_damaged and entry.verdict == "ok":
        entry.problems.append(
            Problem("LEDGER_BROKEN", f"{name} was verified, but the event log has since been damaged")
        )
        entry.verdict = "unverified"
    return entry


def _list_suspicions(manifest: Manifest, state: EventLogState) -> t.Sequence[Problem]:
    """Return the reasons why a backup is suspect. Earlier releases published audit log backups as ordinary ones."""
    found = manifest.suspect
    if is_audit_log(manifest.source["path"]) and "AUDIT_LOG" not in manifest.accepted:
        found = (*found, Problem("AUDIT_LOG", "its name indicates that it contains only the audit log"))
    return () if found and state.is_cleared(manifest.id) else found


def compute_entry_positions(entries: t.Iterable[BackupEntry]) -> dict[int, BackupPosition]:
    """Return each backup's position, keyed by the sequence number of its first copy."""
    last_copy_first = sorted(entries, key=lambda entry: entry.id, reverse=True)
    first_copies = {entry.first[0]: entry for entry in last_copy_first}
    return backup_time.compute_backup_positions(map(_build_arrival, first_copies.values()))


def _build_arrival(entry: BackupEntry) -> BackupArrival:
    manifest = entry.manifest
    if not manifest:
        # A directory that is not in the event log is ordered by its number.
        return BackupArrival(entry.first[0], entry.taken if entry.record else None)
    was_requested = manifest.snapshot_source == "observed"
    return BackupArrival(entry.first[0], entry.taken, was_requested, entry.first[1], manifest.ledger["sequence"])


def group_equal_backups(entries: t.Iterable[BackupEntry]) -> list[list[BackupEntry]]:
    """Group backups by content, oldest first. A group's first copy determines which cluster it belongs to."""
    groups: dict[str, list[BackupEntry]] = {}
    for entry in sorted(entries, key=lambda entry: (entry.first[0], entry.id)):
        groups.setdefault(entry.content or entry.id, []).append(entry)
    position = compute_entry_positions(group[0] for group in groups.values())
    return sorted(groups.values(), key=lambda group: (group[0].rank, position[group[0].first[0]]))


def group_published_backups(entries: t.Iterable[BackupEntry]) -> list[list[BackupEntry]]:
    """Like :func:`group_equal_backups`, but only for published backups that can be relied on.

    Suspect backups and backups that a former production cluster delivered after its replacement are excluded.
    """
    groups = group_equal_backups(
        entry for entry in entries if entry.manifest and entry.manifest.is_backup and not entry.suspect
    )
    return [group for group in groups if group[0].rank != STRAY]


def list_latest_suspects(entries: t.Iterable[BackupEntry]) -> list[BackupEntry]:
    """Return the suspect backups that arrived after the newest trusted backup, oldest first.

    An older backup that arrives late does not make up for them.
    """
    arrived = sorted(
        (entry for entry in entries if entry.content and entry.rank != STRAY), key=lambda entry: entry.first[0]
    )
    last_good = max((entry.first[0] for entry in list_distinct_backups(arrived)[-1:]), default=0)
    return [entry for entry in arrived if entry.suspect and entry.first[0] > last_good]


def list_distinct_backups(entries: t.Iterable[BackupEntry]) -> list[BackupEntry]:
    """Return the first copy in each group from :func:`group_published_backups`."""
    return [group[0] for group in group_published_backups(entries)]


def describe_unchecked_backups(reasons: t.Iterable[str]) -> str:
    """Describe how many backups are not known to be complete, and why. Return an empty string if there are none.

    :param reasons: each backup's :attr:`BackupEntry.not_checked`
    """
    given = [reason for reason in reasons if reason]
    if not given:
        return ""
    subject = format_count(len(given), "backup was", "backups were")
    why = "; ".join(dict.fromkeys(given))
    return f"{subject} not checked for completeness: {why}. A rehearsal will show whether a backup can be restored."
