# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Types for the folded event log and its records, as documented in the ``ledger`` module's ``RETURN``.

All keys are optional: events from older releases lack some keys, and an empty record represents an unknown record.
Only the event data that the collection reads is declared. No side effects.
"""

from __future__ import annotations

import typing as t


class EventRecord(t.TypedDict, total=False):
    """The fields that are added to every event's data."""

    sequence: int
    recorded_at: str
    run_id: str


class MachineRecord(t.TypedDict, total=False):
    """The platform and DSM version that a copy of the master key is sealed for."""

    platform_id: str | None
    version: str | None


class NodeRecord(t.TypedDict, total=False):
    """A node's identifiers other than its name."""

    addresses: list[str] | None
    host_id: str | None


class MemberRecord(NodeRecord, total=False):
    name: str
    datacenter: str | None
    ready: bool | None
    ring: str | None


class MembershipRecord(t.TypedDict, total=False):
    """A period in which one machine was a cluster member under a node's name. Unknown values are empty."""

    since: str
    until: str
    platform_id: str
    host_id: str


class JoinRecord(EventRecord, MachineRecord, NodeRecord, total=False):
    joined_at: str | None
    begun_again: int  # the event that began a later preparation, whose join is not recorded


class RemovalRecord(EventRecord, MachineRecord, NodeRecord, total=False):
    kind: str  # of the event: removed or set_aside
    out: bool  # the node has not come back
    seen_since: bool  # a later list of members has it
    backed_out: bool  # its preparation was abandoned


class ReplacementRecord(t.TypedDict, total=False):
    broken: str
    new: str
    dead: list[str]
    sequence: int  # of its last event


class MoveRecord(t.TypedDict, total=False):
    hosts: list[str]
    target: str | None
    leaving: list[str] | None
    dead: list[str] | None
    machines: list[MachineRecord] | None
    redirected: bool | None


class GenerationRecord(t.TypedDict, total=False):
    """A production cluster, or a cluster restored from its backups."""

    fingerprint: str
    sequence: int
    generation: int
    backup: str | None  # that it was restored from
    since: int  # the event that declared it to be production
    fenced: bool
    called_off: bool
    accepted: bool
    accepted_at: str
    accepted_by: str
    moved_at: str
    home: bool
    members: list[MemberRecord]  # when it was replaced


class ClusterRecord(t.TypedDict, total=False):
    accepted: bool
    called_off: bool
    drill: bool | None
    begun_at: str  # when the rehearsal or the failover began that has created it
    begun_by: str
    restored: str
    before: str  # the last good time, if a person has chosen the backup by that
    idle_backup: str  # its final backup, if the cluster is known never to have served clients
    proved: bool


class TrialRecord(EventRecord, total=False):
    fingerprint: str
    open: bool


class AttemptRecord(EventRecord, MachineRecord, total=False):
    """A node's attempt to decrypt a backup."""

    node: str
    backup: str


class AttemptsSinceJoin(t.TypedDict, total=False):
    opened: list[str]
    did_not_open: list[str]


class BackupStartRecord(EventRecord, total=False):
    snapshot_started: str | None
    members: list[MemberRecord] | None


class SealRecord(MachineRecord, total=False):
    node: str
    joined_at: str | None
    member: bool | None


class SourceRecord(t.TypedDict, total=False):
    host: str
    path: str


class BackupRecord(EventRecord, total=False):
    fingerprint: str | None
    version: str | None
    digest: str | None
    manifest: str | None
    source: SourceRecord | None
    sealed_for: list[SealRecord] | None
    snapshot_started: str | None
    snapshot_source: str | None
    oldest_mtime: int | None
    clock_skew: int | None
    suspect: list[str]
    verdict: str
    verified_at: str
    not_checked: str


class PruneRecord(EventRecord, total=False):
    verdict: str | None
    key: str | None
    #: it was a cluster's final backup, and an operator had unpinned it
    unpinned: bool


class GoldenPair(MachineRecord, total=False):
    """A backup, and a node that was a member when its snapshot started."""

    id: str
    node: str
    joined_at: str | None
    snapshot_started: str | None
    verdict: str
    sequence: int


class FoldedLog(t.TypedDict, total=False):
    """The ``folded`` result. Access it through :class:`event_log.EventLog`."""

    members: list[MemberRecord]
    version: str
    upgrades: dict[str, str]
    observed_at: str | None
    production_fingerprint: str | None
    generations: list[GenerationRecord]
    accepted_fingerprint: str | None
    accepted_members: list[MemberRecord]
    guests: list[str]
    joins: dict[str, JoinRecord]
    removed: dict[str, RemovalRecord]
    memberships: dict[str, list[MembershipRecord]]
    trials: dict[str, TrialRecord]
    backups: dict[str, BackupRecord]
    pruned: dict[str, PruneRecord]
    proved: list[AttemptRecord]
    unopened: list[AttemptRecord]
    clusters: dict[str, ClusterRecord]
    since_join: dict[str, AttemptsSinceJoin]
    started: BackupStartRecord | None
    golden: list[GoldenPair]
    move: MoveRecord | None
    replacement: ReplacementRecord | None
