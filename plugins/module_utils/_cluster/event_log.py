# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Queries a backup store's event log, which the ``ledger`` module returns as ``folded``. No side effects."""

from __future__ import annotations

import typing as t

from .._base.names import normalise_name, normalise_names
from .log_records import (
    AttemptRecord,
    BackupRecord,
    BackupStartRecord,
    ClusterRecord,
    FoldedLog,
    GenerationRecord,
    JoinRecord,
    MemberRecord,
    MembershipRecord,
    MoveRecord,
    RemovalRecord,
    ReplacementRecord,
)

_Record = t.TypeVar("_Record")


class EventLog:
    """One cluster's event log. If there is no log, all queries return an empty value, None or False."""

    def __init__(self, folded: FoldedLog | None) -> None:
        self.folded: FoldedLog = folded if isinstance(folded, t.Mapping) else {}

    # -- production ---------------------------------------------------------------------------------------------------
    @property
    def production(self) -> str | None:
        """The fingerprint of the production cluster, which is the most recently accepted generation."""
        return _read_text(self.folded.get("accepted_fingerprint", self.folded.get("production_fingerprint")))

    @property
    def newest(self) -> str | None:
        """The fingerprint of the newest generation, which may be a restored cluster that has not been accepted yet."""
        return _read_text(self.folded.get("production_fingerprint"))

    @property
    def version(self) -> str:
        """The most recently recorded DSM version, or an empty string."""
        return self.folded.get("version") or ""

    @property
    def upgrades(self) -> t.Mapping[str, str]:
        """Each earlier DSM version, with the time (UTC) at which a run first saw that production had left it."""
        return self.folded.get("upgrades") or {}

    @property
    def observed_at(self) -> str | None:
        """The time (UTC) at which the members were last recorded."""
        return self.folded.get("observed_at")

    @property
    def accepted_members(self) -> list[MemberRecord]:
        """The most recently recorded production nodes."""
        return _read_list(self.folded.get("accepted_members"))

    @property
    def newest_members(self) -> list[MemberRecord]:
        """The last recorded nodes of the newest generation."""
        return _read_list(self.folded.get("members"))

    def members(self, fingerprint: str | None = None) -> list[MemberRecord]:
        """Return the last recorded production nodes, or the newest generation's nodes if it matches the fingerprint."""
        is_newest = fingerprint is not None and fingerprint == self.newest
        newest_members = self.folded.get("members")
        if newest_members is not None and (is_newest or "accepted_members" not in self.folded):
            return _read_list(newest_members)
        return self.accepted_members

    @property
    def move(self) -> MoveRecord:
        """The record of the production move that is in progress, if any."""
        return self.folded.get("move") or {}

    @property
    def replacement(self) -> ReplacementRecord:
        """The record of the node replacement that is in progress, if any."""
        return self.folded.get("replacement") or {}

    @property
    def guests(self) -> list[str]:
        """The nodes that have joined production temporarily, or are about to, in order to be prepared as DR nodes."""
        return [str(guest) for guest in self.folded.get("guests") or ()]

    @property
    def joins(self) -> dict[str, JoinRecord]:
        """Each node's most recent join."""
        return _read_table(self.folded.get("joins"))

    @property
    def removals(self) -> dict[str, RemovalRecord]:
        """The most recent removal of each node that has not rejoined."""
        return _read_table(self.folded.get("removed"))

    def has_left(self, names: frozenset[str]) -> bool:
        """Whether a node was removed from production and has not been reset or seen in production since.

        If a node was reset but holds production data again, it must have rejoined without the join being recorded.
        """
        return any(
            normalise_name(str(name)) in names
            and bool(entry.get("out"))
            and entry.get("kind", "removed") == "removed"
            and not entry.get("seen_since")
            for name, entry in self.removals.items()
        )

    def list_removed_before(self, time: str) -> list[str]:
        """Return the nodes that had left production by the given time (UTC), even if now in a restored cluster."""
        return [name for name in self.removals if self._date_departure(name) < time]

    def list_removed_since(self, time: str) -> list[str]:
        """Return the nodes that last left production at or after the given time (UTC)."""
        return [name for name in self.removals if self._date_departure(name) >= time]

    def find_last_removal(self, name: str) -> RemovalRecord:
        """Return the record of a node's most recent removal from production. ``out`` is set if it has not rejoined."""
        return self.removals.get(normalise_name(name), {})

    def find_last_join(self, name: str) -> JoinRecord:
        """Return the record of a node's most recent join to production."""
        return self.joins.get(normalise_name(name), {})

    def list_memberships(self, name: str) -> list[MembershipRecord]:
        """Return the periods in which a machine was a member under a node's name, oldest first."""
        return self.folded.get("memberships", {}).get(normalise_name(name), [])

    def list_membership_changes(self) -> list[str]:
        """Return the times (UTC) at which any membership began or ended, in order."""
        times: set[str] = set()
        for memberships in self.folded.get("memberships", {}).values():
            for membership in memberships:
                times.update((membership["since"], membership["until"]))
        return sorted(times)

    # -- generations and rehearsals -----------------------------------------------------------------------------------
    @property
    def generations(self) -> list[GenerationRecord]:
        """All generations, in the order in which they were recorded."""
        return _read_list(self.folded.get("generations"))

    def generation(self, fingerprint: str | None) -> GenerationRecord:
        """Return the record of a generation (a production cluster or a restored cluster, whether accepted or not)."""
        found = [entry for entry in self.generations if entry.get("fingerprint") == fingerprint]
        return found[0] if fingerprint and found else {}

    def is_accepted(self, fingerprint: str | None) -> bool:
        return bool(self._cluster(fingerprint).get("accepted") or self.generation(fingerprint).get("accepted"))

    def is_retired(self, fingerprint: str | None) -> bool:
        """Whether a cluster is a former production cluster that a later generation has replaced."""
        return (
            bool(fingerprint) and fingerprint != self.production and bool(self.generation(fingerprint).get("accepted"))
        )

    def list_other_clusters(self) -> list[tuple[str, list[MemberRecord]]]:
        """Return the fingerprint and nodes of each cluster that may be running alongside production.

        These are former production clusters and any restored cluster that has not been accepted yet. Rehearsals are
        excluded because they are isolated.
        """
        found = [
            (str(entry["fingerprint"]), _read_list(entry.get("members")))
            for entry in self.generations
            if self.is_retired(str(entry.get("fingerprint")))
        ]
        if recovery := self.open_recovery:
            found.append((recovery, self.members(recovery)))
        return found

    @property
    def open_recovery(self) -> str:
        """The newest restored cluster's fingerprint if it is neither accepted nor cancelled, or an empty string."""
        newest = self.newest or ""
        is_open = self.restored(newest) and not self.is_accepted(newest) and not self.is_called_off(newest)
        return newest if is_open else ""

    def list_nodes_awaiting_restore(self) -> list[str]:
        """Return the nodes on which a failover has created a cluster that has been neither restored nor wiped."""
        found = []
        for node, trial in self.folded.get("trials", {}).items():
            fingerprint = trial.get("fingerprint")
            has_data = self.restored(fingerprint) or self.is_accepted(fingerprint)
            if trial.get("open") and self.is_drill(fingerprint) is False and not has_data:
                found.append(node)
        return found

    def is_drill(self, fingerprint: str | None) -> bool | None:
        """Whether a cluster was created for a rehearsal, or None if unknown."""
        recorded = self._cluster(fingerprint).get("drill")
        if isinstance(recorded, bool):
            return recorded
        return False if self.generation(fingerprint).get("backup") else None

    def is_called_off(self, fingerprint: str | None) -> bool:
        return bool(self._cluster(fingerprint).get("called_off") or self.generation(fingerprint).get("called_off"))

    def restored(self, fingerprint: str | None) -> str:
        """Return the ID of the backup that a cluster was restored from, or an empty string."""
        backup = self._cluster(fingerprint).get("restored") or self.generation(fingerprint).get("backup")
        return str(backup or "")

    def find_last_good_time(self, fingerprint: str) -> str:
        """Return the last good time that an operator specified to select a cluster's backup, or an empty string."""
        return self._cluster(fingerprint).get("before", "")

    def find_beginning(self, fingerprint: str) -> tuple[str, str]:
        """Return when the failover to a cluster started and who started it. Unrecorded values are empty strings."""
        record = self._cluster(fingerprint)
        return record.get("begun_at", ""), record.get("begun_by", "")

    def is_proved(self, fingerprint: str | None) -> bool:
        return bool(self._cluster(fingerprint).get("proved"))

    # -- backups -------------------------------------------------------------------------------------------------------
    @property
    def backups(self) -> t.Mapping[str, BackupRecord]:
        """The shipped backups that have not been pruned, keyed by ID. The mapping can be large, so it is not copied."""
        backups = self.folded.get("backups")
        return backups if isinstance(backups, t.Mapping) else {}

    @property
    def idle_backups(self) -> dict[str, str]:
        """For restored clusters that never served clients, the original backup's ID keyed by the final backup's ID."""
        restored = [record for record in _read_table(self.folded.get("clusters")).values() if record.get("restored")]
        return {record["idle_backup"]: record["restored"] for record in restored if "idle_backup" in record}

    @property
    def last_backup_start(self) -> BackupStartRecord:
        """The record of the last backup that a run started."""
        return self.folded.get("started") or {}

    @property
    def proofs(self) -> t.Sequence[AttemptRecord]:
        """The records of successful attempts to decrypt a backup."""
        return self.folded.get("proved") or ()

    @property
    def failed_attempts(self) -> t.Sequence[AttemptRecord]:
        """The records of failed attempts to decrypt a backup."""
        return self.folded.get("unopened") or ()

    def list_backups(self) -> list[BackupRecord]:
        """Return the backup records, oldest first."""
        return [record for _id, record in sorted(self.backups.items())]

    def find_golden_backups(self, node: str) -> set[str]:
        """Return the IDs of the backups whose snapshot started while a node was a member."""
        return {str(pair.get("id")) for pair in self.folded.get("golden") or () if pair.get("node") == node}

    def find_backups_opened_since_join(self, node: str) -> list[str]:
        """Return the IDs of the backups that a node has decrypted since it last joined production."""
        return _read_table(self.folded.get("since_join")).get(node, {}).get("opened") or []

    # -- helpers ------------------------------------------------------------------------------------------------------
    def _date_departure(self, node: str) -> str:
        """Return the last time (UTC) at which a removed node is known to have had production's master key, or "".

        A node that was backed out may not have entered production at all, so only its last recorded join counts.
        """
        removal = self.find_last_removal(node)
        if removal.get("backed_out"):
            return self.find_last_join(node).get("joined_at") or ""
        return str(removal["recorded_at"])

    def _cluster(self, fingerprint: str | None) -> ClusterRecord:
        return _read_table(self.folded.get("clusters")).get(fingerprint or "", {})


def find_membership_at(memberships: t.Sequence[MembershipRecord], time: str) -> MembershipRecord:
    """Return the membership that includes the given time (UTC), or an empty record. The list is oldest first."""
    for membership in reversed(memberships):
        if membership["since"] <= time:
            has_ended = bool(membership["until"]) and membership["until"] < time
            return {} if has_ended else membership
    return {}


def list_node_aliases(entry: t.Mapping[str, t.Any]) -> frozenset[str]:
    """Return a recorded node's normalised name and addresses."""
    addresses = [str(address).partition("/")[0] for address in entry.get("addresses") or ()]
    return normalise_names(part for part in (str(entry.get("name") or ""), *addresses) if part)


def _read_table(table: t.Mapping[str, _Record] | None) -> dict[str, _Record]:
    return {str(key): entry for key, entry in (table or {}).items() if isinstance(entry, t.Mapping)}


def _read_list(entries: t.Iterable[_Record] | None) -> list[_Record]:
    return [entry for entry in entries or () if isinstance(entry, t.Mapping)]


def _read_text(value: t.Any) -> str | None:
    return str(value) if value else None
