# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Computes a cluster's state from its event log: production, nodes, recoveries, drills and backups. No side effects.

Events are ordered by sequence number, not by time. An event replicated from another store may be older than the events
before it. If events conflict, the interpretation that keeps more backups is used.
"""

from __future__ import annotations

from typing import Any, Container, Iterable, Mapping, Sequence, TypeVar, cast

from ..._base.names import normalise_name
from ..._cluster.log_records import (
    AttemptRecord,
    AttemptsSinceJoin,
    BackupRecord,
    BackupStartRecord,
    ClusterRecord,
    EventRecord,
    FoldedLog,
    GenerationRecord,
    GoldenPair,
    JoinRecord,
    MemberRecord,
    MembershipRecord,
    MoveRecord,
    PruneRecord,
    RemovalRecord,
    ReplacementRecord,
    TrialRecord,
)
from ..._cluster.parsers import versions
from ..backups.manifest import BACKUP_ID
from ..backups.manifest_entries import SealedKeyCopy
from ..backups.node_compatibility import classify_pair, read_recorded_sealing_facts
from ..backups.suspects import IN_DOUBT, is_cleared_with
from ..retention.free_space import DiskSpace
from .events import Event, adds_generation, build_event, is_recovery, sanitize_event
from .memberships import note_departure, note_join, note_listed_member
from .past_backups import PastBackups
from .unchanged_verdicts import list_unchanged_backups

__all__ = (
    "STRAY",
    "Event",
    "EventLogState",
    "build_event",
    "list_skipped_deliveries",
    "read_needed_space",
    "replay_events",
)

#: Backup ranks: from production; from another cluster; delivered by a cluster after it was replaced.
OWN, EARLIER, STRAY = 1, 0, -1
#: Failures that rereading individual files cannot detect, and therefore cannot clear. "" is an unknown failure.
_STRUCTURAL = frozenset(("", "BAD_CONTENTS", "COMPONENT_MISSING", "LEDGER_BROKEN", "TRUNCATED"))

_Record = TypeVar("_Record", bound=EventRecord)


def replay_events(events: Iterable[Event]) -> EventLogState:
    """Return the state after ``events``."""
    return EventLogState().apply(events)


class EventLogState:
    """A cluster's state. Its values are documented in the ``ledger`` module's ``folded`` result."""

    def __init__(self) -> None:
        self.version = ""
        self.upgrades: dict[str, str] = {}  # DSM version -> when production was first seen on a different version
        self.observed_at: str | None = None
        self.production_fingerprint: str | None = None  # of the cluster that was observed or recovered last
        self.accepted_fingerprint: str | None = None
        self.joins: dict[str, JoinRecord] = {}
        self.removed: dict[str, RemovalRecord] = {}
        self.memberships: dict[str, list[MembershipRecord]] = {}
        self.trials: dict[str, TrialRecord] = {}
        self.backups: dict[str, BackupRecord] = {}
        self.past = PastBackups()
        self.highest_id = ""  # of all backups that were ever recorded
        self.clusters: dict[str, ClusterRecord] = {}
        self.since_join: dict[str, AttemptsSinceJoin] = {}
        self.proved: list[AttemptRecord] = []
        self.unopened: list[AttemptRecord] = []
        self.started: BackupStartRecord | None = None
        self.move: MoveRecord | None = None  # the production move in progress, if any
        self.replacement: ReplacementRecord | None = None
        self.opened: set[tuple[str, str]] = set()  # backup and node of each proof
        self._first_arrivals: dict[str, tuple[int, str] | None] = {}  # cache of ``past`` for the stored digests
        self._generations: dict[str, GenerationRecord] = {}
        self._serving: str | None = None  # fingerprint of the newest generation
        self._members: dict[str, MemberRecord] = {}  # of production_fingerprint
        self._home: dict[str, MemberRecord] = {}  # members of accepted_fingerprint
        self._restored_on: dict[str, MemberRecord] = {}  # fingerprint of a recovery -> its first node
        self._guests: set[str] = set()
        self._out_here: set[str] = set()  # nodes whose removal this store recorded itself
        self._slices: dict[str, list[Any] | None] = {}
        self._suspects: dict[str, dict[str, Any]] = {}  # backups that arrived as suspect, even if they were pruned
        self._vouched: dict[str, str] = {}  # backup that was cleared or proved -> the newest backup at that time
        self._newest = ""

    def apply(self, events: Iterable[Event]) -> EventLogState:
        """Apply more events. Each kind of event that changes the state has its own handler method."""
        for event in map(sanitize_event, events):
            if event and event.kind != "no_room":
                getattr(self, f"_on_{event.kind}")(event)
        return self

    @property
    def generations(self) -> list[GenerationRecord]:
        return list(self._generations.values())

    @property
    def guests(self) -> list[str]:
        return sorted(self._guests)

    @property
    def members(self) -> list[MemberRecord]:
        return list(self._members.values())

    @property
    def accepted_members(self) -> list[MemberRecord]:
        return list(self._home.values())

    def dump(self) -> dict[str, Any]:
        """Return everything except the past backups as JSON-compatible values."""
        values = {**vars(self), "past": None}
        return {name: sorted(value) if isinstance(value, set) else value for name, value in values.items()}

    @classmethod
    def load(cls, values: Mapping[str, Any], past: PastBackups) -> EventLogState:
        """Rebuild a state from the output of :meth:`dump`."""
        state = cls()
        vars(state).update({name: values[name] for name in vars(state)})
        state.past = past
        state.opened = set(map(tuple, values["opened"]))
        state._first_arrivals = {digest: tuple(first) for digest, first in values["_first_arrivals"].items()}
        state._guests = set(values["_guests"])
        state._out_here = set(values["_out_here"])
        return state

    def as_dict(self, with_pruned: bool = False) -> FoldedLog:
        return {
            "members": self.members,
            "version": self.version,
            "upgrades": self.upgrades,
            "observed_at": self.observed_at,
            "production_fingerprint": self.production_fingerprint,
            "generations": self.generations,
            "accepted_fingerprint": self.accepted_fingerprint,
            "accepted_members": self.accepted_members,
            "guests": self.guests,
            "joins": self.joins,
            "removed": self.removed,
            "memberships": self.memberships,
            "trials": self.trials,
            "backups": self.backups,
            "pruned": self.past.list_pruned() if with_pruned else {},
            "proved": self.proved,
            "unopened": self.unopened,
            "clusters": self.clusters,
            "since_join": self.since_join,
            "started": self.started,
            "golden": self.golden,
            "move": self.move,
            "replacement": self.replacement,
        }

    @property
    def golden(self) -> list[GoldenPair]:
        """Every pair (backup, node) whose snapshot started while the node was a verified member, oldest first."""
        found = []
        # Sort by id, because a second store records the newest backup first.
        for name, backup in sorted(self.backups.items()):
            if not any(node.get("member") for node in backup.get("sealed_for") or ()):
                continue
            copy = read_recorded_sealing_facts(name, backup)
            for sealed in copy.sealed_for:
                if classify_pair(copy._replace(sealed_for=(sealed,)), sealed.node).kind == "golden":
                    found.append(_make_golden_pair(name, backup, sealed))
        return found

    def find_first_arrival(self, digest: str) -> tuple[int, str] | None:
        """Return the sequence number and time of the first backup with this content, even if it has been pruned."""
        return self._first_arrivals.get(digest) or self.past.find_first_arrival(digest)

    def is_cleared(self, backup: str) -> bool:
        """Return whether an operator or restore has cleared this backup or, since its arrival, a similar backup."""
        if backup in self._vouched:
            return True
        vouched_since = (name for name, newest in self._vouched.items() if backup <= newest and name in self._suspects)
        own = self._suspects.get(backup)
        return own is not None and any(
            is_cleared_with(own, self._suspects[name], backup < name) for name in vouched_since
        )

    def is_member(self, node: str) -> bool:
        """Return whether a node is a production member. A restored cluster's nodes count only once it is accepted.

        A removal overrides a member list, because the list may have been read before the removal but recorded after it.
        """
        is_listed = node in self._members and self.production_fingerprint == self.accepted_fingerprint
        return is_listed and not self.removed.get(node, {}).get("out")

    def lacks_upgrade(self, cluster: Mapping[str, Any]) -> bool:
        """Return whether ``cluster_info`` shows production on a different DSM version from the one in the log."""
        is_production = cluster.get("fingerprint") == self.production_fingerprint
        return is_production and versions.releases_differ(cluster.get("version"), self.version)

    def rank(self, fingerprint: str | None, sequence: int) -> int:
        """Classify a backup as OWN, EARLIER or STRAY, based on its cluster and its event's sequence number."""
        own = self._generations.get(self.accepted_fingerprint or "")
        if own is None or fingerprint == self.accepted_fingerprint:
            return OWN
        # A restored cluster replaces the others at its restore. A declared cluster does so when it is declared.
        since = own.get("since") or (own["sequence"] if own["backup"] else 0)
        return STRAY if fingerprint in self._generations and 0 < since < sequence else EARLIER

    # -- nodes of production ----------------------------------------------------------------------------------------
    def _on_observed_members(self, event: Event) -> None:
        fingerprint = event.data["fingerprint"]
        listed: list[MemberRecord] = event.data["members"]
        seen = {
            item["name"]: item.copy()
            for item in listed
            if not (event.replicated and self.removed.get(item["name"], {}).get("out"))
        }
        for member in listed:
            note_listed_member(self._list_memberships(member["name"]), member, event, is_first=not self.observed_at)
        if fingerprint == self.accepted_fingerprint:
            self._home = dict(seen)
            self._note_move(event)
            if event.data.get("ends_replacement") or self.move:
                self.replacement = None
        recovered = any(item["backup"] is not None for item in self._generations.values())
        strange = event.replicated and recovered and fingerprint != self._serving
        if strange or self._superseded(fingerprint):
            return
        self._members = seen
        self.production_fingerprint = fingerprint
        if versions.releases_differ(self.version, event.data.get("version")):
            self.upgrades[self.version] = event.time
        self.version = event.data.get("version") or self.version
        self.observed_at = event.time
        if not self._generations:
            self._add_generation(event, None)
            self._serving = self.accepted_fingerprint = fingerprint
            self._home = dict(seen)
        if event.replicated:
            return
        for name in seen:
            self._upgraded(name, event)
            # The node joined production again, or the members were queried before it was removed.
            self.removed.get(name, {}).update({"seen_since": True})

    def _note_move(self, event: Event) -> None:
        """Update the move in progress.

        Only runs that move production record it; other member lists leave it unchanged.
        """
        move: MoveRecord | None = event.data.get("move")
        if move is not None:
            self.move = move.copy() if move.get("hosts") else None

    def _note_replacement(self, event: Event) -> None:
        replacement: ReplacementRecord = event.data.get("replacement") or ReplacementRecord()
        if replacement.get("broken") and replacement.get("new"):
            self.replacement = {**replacement, "sequence": event.sequence}

    def _on_joined(self, event: Event) -> None:
        name = event.subject
        self.joins[name] = _make_record(event, JoinRecord())
        self.since_join.pop(name, None)
        note_join(self._list_memberships(name), event)
        if event.replicated and name in self._out_here:
            return
        self.removed.pop(name, None)
        self._out_here.discard(name)
        for nodes in (self._members, self._home):
            nodes.setdefault(name, _make_member_record(event))
        self._guests.add(name)

    def _on_removed(self, event: Event) -> None:
        name = event.subject
        if event.kind == "removed":
            self._upgraded(name, event)
            self._note_replacement(event)
        note_departure(self._list_memberships(name), event)
        removal = _make_record(event, RemovalRecord(kind=event.kind, out=True, seen_since=False))
        self.removed.setdefault(name, {}).update(removal)
        self._members.pop(name, None)
        self._home.pop(name, None)
        self._guests.discard(name)
        if not event.replicated:
            self._out_here.add(name)

    def _on_set_aside(self, event: Event) -> None:
        if event.data.get("preparation") == "begins":
            self._guests.add(event.subject)
            self.joins.get(event.subject, {}).update({"begun_again": event.sequence})
            return
        self._on_removed(event)
        if event.data.get("moved"):
            production = self._generations.get(self.accepted_fingerprint or "", {})
            production.update({"moved_at": event.time, "home": bool(event.data.get("home"))})

    def _on_expanded(self, event: Event) -> None:
        name = event.subject
        # An event without a join only makes a guest a permanent member.
        if event.data.get("joined_at") or event.data.get("platform_id"):
            note_join(self._list_memberships(name), event)
        if event.replicated and name in self._out_here:
            return
        self._note_replacement(event)
        self.removed.get(name, {}).update({"out": False})
        if name in self.joins and event.data.get("joined_at"):
            # The machine or its DSM version may have changed since the node was prepared.
            self.joins[name] = _make_record(event, JoinRecord())
        self._guests.discard(name)
        self._members.setdefault(name, _make_member_record(event))
        if self._serving == self.accepted_fingerprint:
            self._home.setdefault(name, _make_member_record(event))

    # -- recoveries and drills --------------------------------------------------------------------------------------
    def _on_restored(self, event: Event) -> None:
        fingerprint = event.data["fingerprint"]
        name = event.subject
        self._note_drill(event)
        self._cluster(fingerprint)["restored"] = event.data["backup"]
        if last_good_time := event.data.get("before"):
            self._cluster(fingerprint)["before"] = str(last_good_time)
        if not is_recovery(event) or (event.replicated and self._superseded(fingerprint)):
            return
        self._add_generation(event, event.data["backup"])
        self._serving = self.production_fingerprint = fingerprint
        self._restored_on[fingerprint] = _make_member_record(event)
        self._members = {name: _make_member_record(event)}
        for node, removal in self.removed.items():
            removal["out"] = removal["out"] and event.replicated and node in self._out_here

    def _on_fenced(self, event: Event) -> None:
        self._generations.get(event.data["fingerprint"], {}).update({"fenced": True})

    def _on_accepted(self, event: Event) -> None:
        """Make a restored cluster, or a cluster declared by an operator, the production cluster."""
        fingerprint = event.data["fingerprint"]
        is_declared = adds_generation(event)
        self._cluster(fingerprint)["accepted"] = True
        if is_declared:
            self._add_generation(event, None)
        generation = self._generations.get(fingerprint)
        former = self._generations.get(self.accepted_fingerprint or "", {})
        if generation is None:
            return

        # A replicated event may be old, so it does not change the serving cluster.
        takes_over = fingerprint != self._serving and not event.replicated
        if takes_over and not is_declared and not generation["accepted"]:
            # An operator chose an earlier one of several restored clusters. Its other nodes are recorded later.
            first_node = self._restored_on[fingerprint]
            self._serving = self.production_fingerprint = fingerprint
            self._members = {first_node["name"]: first_node.copy()}
        generation.update({"accepted": True, "accepted_at": event.time, "accepted_by": str(event.data.get("by") or "")})
        if event.data.get("home"):
            generation["home"] = True
        generation["generation"] = self._number_when_accepted(event, generation, was_production=generation is former)
        if takes_over and is_declared:
            # Its nodes are recorded by the next event.
            generation.update({"fenced": False, "called_off": False, "since": event.sequence})
            self._serving = self.production_fingerprint = fingerprint
            self._members = {}

        if fingerprint == self._serving:
            if generation is not former:
                # The former production cluster may be powered on again.
                former["members"] = list(self._home.values())
                self.move = self.replacement = None
            self.accepted_fingerprint = fingerprint
            self._home = dict(self._members)

    def _number_when_accepted(self, event: Event, generation: GenerationRecord, was_production: bool) -> int:
        """Return a generation's number after an ``accepted`` event."""
        stated: int = event.data.get("generation") or 0
        current = generation["generation"]
        if not was_production:
            highest = max(other["generation"] for other in self._generations.values())
            return stated or highest + 1
        if event.data.get("declared"):
            # Another cluster's nodes may have received a higher number while this store was unreachable.
            return max(current, stated)
        return current

    def _on_trial_created(self, event: Event) -> None:
        self._note_drill(event)
        self.trials[event.subject] = _make_record(event, TrialRecord(open=True))
        if event.data.get("fingerprint") and event.data.get("began"):
            begun = self._cluster(str(event.data["fingerprint"]))
            begun.update({"begun_at": event.data["began"], "begun_by": event.data.get("by") or ""})

    def _on_trial_reset(self, event: Event) -> None:
        fingerprint = event.data.get("fingerprint")
        refused = event.data.get("did_not_open")
        self.trials.setdefault(event.subject, {}).update(_make_record(event, TrialRecord(open=False)))
        if fingerprint:
            self._cluster(str(fingerprint))["called_off"] = bool(event.data.get("called_off"))
        if fingerprint and event.data.get("idle_backup"):
            self._cluster(str(fingerprint))["idle_backup"] = str(event.data["idle_backup"])
        if refused:
            self._since_join(event.subject)["did_not_open"].append(str(refused))
            self.unopened.append(_make_record(event, AttemptRecord(node=event.subject, backup=str(refused))))
        if event.data.get("called_off") and fingerprint not in (None, self.accepted_fingerprint):
            self._generations.get(str(fingerprint), {}).update({"called_off": True})
            if self._serving == fingerprint and self.accepted_fingerprint is not None:
                self._serving = self.production_fingerprint = self.accepted_fingerprint
                self._members = dict(self._home)

    def _on_proved(self, event: Event) -> None:
        self.proved.append(_make_record(event, AttemptRecord(node=event.subject)))
        self.opened.add((event.data["backup"], event.subject))
        # Working keys do not show which of two clusters made a backup.
        if IN_DOUBT not in self._suspects.get(event.data["backup"], {}).get("suspect", ()):
            self._vouch(event.data["backup"], self._newest)
        self._since_join(event.subject)["opened"].append(str(event.data["backup"]))
        if event.data.get("fingerprint"):
            self._cluster(str(event.data["fingerprint"]))["proved"] = True

    # -- backups ----------------------------------------------------------------------------------------------------
    def _on_backup_started(self, event: Event) -> None:
        self.started = _make_record(event, BackupStartRecord())

    def _on_shipped(self, event: Event) -> None:
        self.backups[event.subject] = _make_record(event, BackupRecord(verdict="unverified"))
        self._slices.pop(event.subject, None)
        if event.data.get("suspect"):
            self._suspects[event.subject] = dict(event.data)
        self.past.note_shipped(event)
        if BACKUP_ID.match(event.subject):
            self._newest = max(self._newest, event.subject)
            self.highest_id = max(self.highest_id, event.subject)
            digest = str(event.data.get("digest"))
            self._first_arrivals[digest] = self.past.find_first_arrival(digest)

    def _on_cleared(self, event: Event) -> None:
        self._vouch(event.subject, event.data.get("up_to") or self._newest)

    def _on_verified(self, event: Event) -> None:
        """Record a backup's verdict.

        Releases up to 0.2 verified a backup's files in slices. A full set of slices without an intervening failure
        counts as one verification.

        Releases up to 0.7 failed a backup for an extra file alone, and then skipped the check of its structure. Such an
        event shows neither that the backup is damaged nor that it is intact.
        """
        for unchanged in list_unchanged_backups(event, self.backups):
            if self.backups[unchanged]["verdict"] == "ok":
                self.backups[unchanged]["verified_at"] = event.time
        name = event.subject
        data = event.data
        good = data.get("verdict") == "ok"
        if not good and data.get("codes") == ["EXTRA_FILE"]:
            if self.backups.get(name, {}).get("verdict") == "ok":
                self.backups[name]["verdict"] = "unverified"
            return
        slices = self._slices.setdefault(name, [])
        if good and data.get("partial"):
            if slices is None or data.get("slice") is None:
                return
            rotation = [data.get("digest"), data.get("turns"), data.get("slices")]
            slices.append([rotation, data["slice"]])
            if len({number for slice_rotation, number in slices if slice_rotation == rotation}) != data.get("slices"):
                return
        blind = not good and (slices is None or not _STRUCTURAL.isdisjoint(data.get("codes") or [""]))
        self._slices[name] = None if blind else []
        self.backups.get(name, {}).update({"verdict": "ok" if good else "failed", "verified_at": event.time})
        if data.get("not_checked") is not None:
            self.backups.get(name, {}).update({"not_checked": data["not_checked"]})

    def _on_pruned(self, event: Event) -> None:
        self.past.note_pruned(event.subject, _make_record(event, PruneRecord()))
        record = self.backups.pop(event.subject, {})
        self._first_arrivals.pop(str(record.get("digest")), None)
        self._slices.pop(event.subject, None)
        if BACKUP_ID.match(event.subject):
            self.highest_id = max(self.highest_id, event.subject)

    # -- helpers ----------------------------------------------------------------------------------------------------
    def _upgraded(self, member: str, event: Event) -> None:
        """Clear the recorded DSM version of a node's sealed master key after an upgrade of production.

        An upgraded member gets a new copy of the master key. The event records production's version, but this node may
        not have been upgraded yet, so the version of its newest copy is unknown.
        """
        joined = self.joins.get(member, {})
        if versions.releases_differ(joined.get("version"), event.data.get("version")):
            joined["version"] = ""

    def _list_memberships(self, node: str) -> list[MembershipRecord]:
        return self.memberships.setdefault(normalise_name(node), [])

    def _vouch(self, backup: str, newest: str) -> None:
        self._vouched[backup] = max(backup, newest, self._vouched.get(backup, ""))

    def _cluster(self, fingerprint: str) -> ClusterRecord:
        empty: ClusterRecord = {"accepted": False, "called_off": False, "drill": None, "restored": "", "proved": False}
        return self.clusters.setdefault(fingerprint, empty)

    def _since_join(self, node: str) -> AttemptsSinceJoin:
        return self.since_join.setdefault(node, {"opened": [], "did_not_open": []})

    def _note_drill(self, event: Event) -> None:
        """Record whether a cluster is a drill. A single event stating that it is not a drill takes precedence."""
        drill = event.data.get("drill")
        fingerprint = event.data.get("fingerprint")
        if isinstance(drill, bool) and fingerprint:
            known = self._cluster(str(fingerprint))
            known["drill"] = drill and known["drill"] is not False

    def _superseded(self, fingerprint: str) -> bool:
        """Return whether another generation replaced this one."""
        return fingerprint != self._serving and fingerprint in self._generations

    def _add_generation(self, event: Event, backup: str | None) -> None:
        # The first production cluster is recorded when it is observed. Later ones are numbered when they are approved.
        number = (event.data.get("generation") or 1) if event.kind == "observed_members" else 0
        new: GenerationRecord = {
            "fingerprint": event.data["fingerprint"],
            "sequence": event.sequence,
            "backup": backup,
            "fenced": False,
            "accepted": not backup,
            "generation": number,
        }
        self._generations.setdefault(new["fingerprint"], new)


def list_skipped_deliveries(events: Iterable[Event], here: Container[str]) -> dict[str, Event]:
    """Return the deliveries that were skipped for lack of space before a newer one was stored.

    Each delivery's key maps to the event that recorded this. ``here`` holds the stored backups' keys.
    """
    skipped = filter(None, (sanitize_event(event) for event in events if event.kind == "no_room"))
    return {event.subject: event for event in skipped if any(key in here for key in event.data.get("newer") or ())}


def read_needed_space(events: Sequence[Event]) -> DiskSpace:
    """Return the space, including headroom, needed by the newest delivery if it was skipped for lack of space.

    The result is zero if a backup has been stored since then.
    """
    for event in filter(None, map(sanitize_event, reversed(events))):
        if event.kind == "shipped":
            return DiskSpace()
        if event.kind == "no_room" and not event.data.get("newer"):
            return DiskSpace(event.data.get("bytes") or 0, event.data.get("files") or 0)
    return DiskSpace()


def _make_record(event: Event, added: _Record) -> _Record:
    """Return a typed record containing an event's data and the values in ``added``."""
    stamp: EventRecord = {"sequence": event.sequence, "recorded_at": event.time, "run_id": event.run_id}
    # The data is JSON from the store, which sanitize_event() has validated against the format for its kind.
    return cast(_Record, {**event.data, **stamp, **added})


def _make_golden_pair(backup_id: str, backup: BackupRecord, sealed: SealedKeyCopy) -> GoldenPair:
    return {
        "id": backup_id,
        "node": sealed.node,
        "platform_id": sealed.platform_id,
        "version": sealed.version,
        "joined_at": sealed.joined_at,
        "snapshot_started": backup.get("snapshot_started"),
        "verdict": backup["verdict"],
        "sequence": backup["sequence"],
    }


def _make_member_record(event: Event) -> MemberRecord:
    data = event.data
    return {"name": event.subject, "addresses": list(data.get("addresses") or []), "host_id": data.get("host_id") or ""}
