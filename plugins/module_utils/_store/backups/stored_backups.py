# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads the store's catalogue: which cluster made each backup, and which nodes can decrypt it. No side effects."""

from __future__ import annotations

import datetime
import math
import posixpath
import typing as t
from bisect import bisect_left, bisect_right

from ..._base.names import normalise_name
from ..._base.parsers.entered_times import parse_zoned_time
from ..._base.settings.variables import TARGET_WITHOUT_SCHEDULE, THREE_DAYS
from ..._cluster.event_log import EventLog
from ..._cluster.log_records import AttemptRecord, SealRecord
from ..._cluster.recorded_nodes import RecordedNodes, SealTarget
from ..retention.pins import LAST_BACKUP
from . import backup_time
from .backup_listing import LostBackup
from .backup_time import BackupTime
from .known_backups import NO_TARGETS, Backup
from .suspects import IN_DOUBT

Result = t.Mapping[str, t.Any]
Targets = t.FrozenSet[SealTarget]
VERDICTS = {"ok": True, "failed": False}


class TimeSettings(t.NamedTuple):
    """Time-related settings. Timestamps are in UTC and durations are in seconds."""

    rotated_at: str = ""  # when production received its current master key; "" if it was never rotated
    now: str = ""
    max_age: float = THREE_DAYS  # the maximum allowed age of the newest backup
    target_data_loss: float = TARGET_WITHOUT_SCHEDULE
    allows_no_loss: bool = False
    disaster_at: str = ""
    target_is_extra_var: bool = False
    run_began: str = ""


NO_TIMES = TimeSettings()


def read_stored_backups(
    catalogue: t.Iterable[Result], log: EventLog, known: RecordedNodes, times: TimeSettings
) -> tuple[Backup, ...]:
    """Return the published backups, oldest first.

    :param catalogue: the ``backups`` result of ``backup_info``
    """
    published = _merge_equal_backups(catalogue)
    makers = _find_source_clusters(sorted(published, key=_read_sequence))
    rotated = parse_zoned_time(times.rotated_at)
    now = parse_zoned_time(times.now)
    seals = _SealTracker(known, log, f"{rotated:%Y-%m-%dT%H:%M:%SZ}" if rotated else "")
    given = {
        idle: backup_time.read_record_time(origin, log.backups.get(origin) or {})
        for idle, origin in log.idle_backups.items()
    }
    with_history = {*given, *(record["backup"] for record in (*log.proofs, *log.failed_attempts))}
    moment = now.timestamp() if now else -math.inf
    found = []
    for entry in published:
        taken = backup_time.read_result_time(entry)
        key_rotations = count_key_rotations(makers[entry["id"]], taken, log, rotated)
        sealed_for, may_open_on = seals.find_next_targets(entry, key_rotations, taken.text if taken else "")
        backup = Backup(
            number=int(entry["sequence"]),
            cluster=makers[entry["id"]],
            release=_read_release(entry),
            sealed_for=sealed_for,
            may_open_on=may_open_on,
            verified=VERDICTS.get(entry["verdict"]),
            content=str(entry["digest"]),
            key_rotations=key_rotations,
            size=int(entry["bytes"]),
            taken=taken,
            is_old=bool(taken and taken.age(moment) > times.max_age),
            name=str(entry["id"]),
            is_last=(entry.get("pin") or {}).get("why") == LAST_BACKUP,
        )
        if entry.get("suspect"):
            is_in_doubt = any(why.get("code") == IN_DOUBT for why in entry["suspect"])
            backup = backup._replace(suspect=describe_suspicion(entry), is_in_doubt=is_in_doubt)
        if not with_history.isdisjoint(entry["ids"]):
            backup = backup._replace(
                opened_on=_list_attempt_targets(entry, log.proofs, known),
                failed_on=_list_attempt_targets(entry, log.failed_attempts, known),
                given=next((given[name] for name in entry["ids"] if name in given), None),
            )
        found.append(backup)
    return tuple(_mark_divergent(found, log))


def read_lost_backups(
    by_host: t.Mapping[str, t.Iterable[LostBackup]], stored: t.Sequence[Backup], log: EventLog
) -> tuple[Backup, ...]:
    """Return the backups that the stores have lost, oldest first, unless ``stored`` has an undamaged copy.

    :param by_host: the ``lost`` result of ``backup_info`` for each store
    """
    replaced = {key for backup in stored if not backup.is_damaged for key in (backup.content, backup.name)}
    lost = [
        Backup(
            number=int(entry["id"][:8]),
            cluster=entry["fingerprint"],
            content=entry["digest"] or entry["id"],
            taken=BackupTime(*entry["taken"]),
            name=entry["id"],
            lost_file=f"{entry['path']} on {host or 'the store'} is {'missing' if entry['is_missing'] else 'unusable'}",
            may_be_rebuilt=bool(entry["digest"]) and posixpath.basename(entry["path"]) != entry["id"],
        )
        for host, entries in by_host.items()
        for entry in entries
        if (entry["digest"] or entry["id"]) not in replaced
    ]
    last_backups = [backup for backup in stored if backup.is_last]
    marked = _mark_divergent([*last_backups, *sorted(lost, key=lambda backup: backup.number)], log)
    return tuple(backup for backup in marked if backup.lost_file)


def _mark_divergent(backups: t.Sequence[Backup], log: EventLog) -> t.Iterator[Backup]:
    """Mark the backups that a cluster made after it was replaced as production.

    They may contain client writes, and stay marked until a final backup of that cluster has been saved.
    """
    replaced_at = parse_zoned_time(str(log.generation(log.production).get("accepted_at") or ""))
    settled = {log.production, *(backup.cluster for backup in backups if backup.is_last)}
    for backup in backups:
        came_later = replaced_at and backup.taken and backup.taken.latest > replaced_at.timestamp()
        yield backup._replace(is_divergent=True) if came_later and backup.cluster not in settled else backup


def count_key_rotations(
    cluster: str, taken: BackupTime | None, log: EventLog, rotated: datetime.datetime | None
) -> int:
    """Return 1 if a cluster had the rotated master key at the given time, otherwise 0.

    A cluster that became production after the rotation has the master key of the backup that it was restored from.
    """
    if rotated is None or taken is None or taken.is_before(rotated.timestamp()):
        return 0
    record = log.generation(cluster)
    accepted = parse_zoned_time(str(record.get("accepted_at") or ""))
    source = str(record.get("backup") or "")
    if not source or accepted is None or accepted < rotated:
        return 1
    shipped = log.backups.get(source) or {}
    return int(not backup_time.read_record_time(source, shipped).is_before(rotated.timestamp()))


def _merge_equal_backups(catalogue: t.Iterable[Result]) -> list[Result]:
    """Return the published backups, oldest first, each with the ``ids`` of all its copies.

    A backup that was fetched again keeps the time and metadata of its first copy, but its best copy is used.
    """
    by_content: dict[str, list[Result]] = {}
    for entry in sorted((entry for entry in catalogue if entry["published"]), key=_read_sequence):
        by_content.setdefault(str(entry["digest"]), []).append(entry)
    found = [_merge_copies(copies) for copies in by_content.values()]
    position = backup_time.compute_backup_positions(map(backup_time.read_arrival, found))
    return sorted(found, key=lambda entry: position[_read_sequence(entry)])


def _merge_copies(copies: t.Sequence[Result]) -> Result:
    first = copies[0]
    merged = {**first, **(first.get("first_published") or {}), "ids": [str(entry["id"]) for entry in copies]}
    if len(copies) > 1:
        best = max(reversed(copies), key=lambda entry: (entry["verdict"] != "failed", entry["verdict"] == "ok"))
        pin = next((entry["pin"] for entry in copies if entry.get("pin")), None)
        merged.update(id=best["id"], verdict=best["verdict"], pin=pin)
    return merged


def _read_sequence(entry: Result) -> int:
    return int(entry["sequence"])


def _read_release(entry: Result) -> str:
    return str(entry.get("version") or "")


def describe_suspicion(entry: Result) -> str:
    return ", and ".join(why["message"] for why in entry.get("suspect") or ())


def _find_source_clusters(published: t.Sequence[Result]) -> dict[str, str]:
    """Map each backup ID to the cluster that made the backup. ``published`` must be in order of arrival.

    The store records which cluster was production when a backup was shipped. Until a new production cluster delivers to
    its own directory, backups in the former cluster's directory are attributed to the former cluster.
    """
    as_recorded = {str(entry["id"]): str(entry["fingerprint"]) for entry in published}
    if len(set(as_recorded.values())) == 1:
        return as_recorded
    first_user: dict[tuple[str, str], str] = {}
    has_own_directory_since: dict[str, int] = {}
    directories = [_read_delivery_directory(entry) for entry in published]
    for entry, directory in zip(published, directories):
        recorded = str(entry["fingerprint"])
        if first_user.setdefault(directory, recorded) == recorded:
            has_own_directory_since.setdefault(recorded, _read_sequence(entry))
    makers = {}
    for entry, directory in zip(published, directories):
        recorded = str(entry["fingerprint"])
        came_before = _read_sequence(entry) < has_own_directory_since.get(recorded, 0)
        makers[str(entry["id"])] = first_user[directory] if came_before else recorded
    return makers


def _read_delivery_directory(entry: Result) -> tuple[str, str]:
    """Return the host and the directory that a backup was delivered to."""
    source = entry.get("source") or {}
    return str(source.get("host") or ""), posixpath.dirname(str(source.get("path") or ""))


class _SealTracker:
    """Tracks which nodes have a sealed copy of the master key in each backup, from the oldest to the newest.

    :param rotated_at: when the master key was rotated, or "". Only the members at that time received the new key.
    """

    def __init__(self, known: RecordedNodes, log: EventLog, rotated_at: str) -> None:
        self._known = known
        self._rotated_at = rotated_at
        self._membership_changes = log.list_membership_changes()
        self._left_before_rotation = log.list_removed_before(rotated_at) if rotated_at else []
        left_since_rotation = log.list_removed_since(rotated_at) if rotated_at else []
        self._unprepared_leavers = [node for node in left_since_rotation if not log.find_last_join(node)]
        self._so_far: dict[int, Targets] = {}
        self._last_facts: object = None
        self._sure = NO_TARGETS

    def find_next_targets(self, entry: Result, key_rotations: int, taken: str) -> tuple[Targets, Targets]:
        """Return the targets that can certainly decrypt the next backup, and the targets that may be able to.

        :param taken: the earliest time (UTC) at which the backup may have been taken, or ""
        """
        records = entry.get("version"), entry.get("members"), entry.get("sealed_for"), entry.get("pairs")
        period = bisect_left(self._membership_changes, taken), bisect_right(self._membership_changes, taken)
        facts = (key_rotations, records, period)
        # Thousands of consecutive backups have the same result.
        if facts != self._last_facts:
            self._last_facts = facts
            self._sure = self._recorded(entry, ("golden", "proved")) | self._other_members(entry, taken)
            presumed = self._recorded(entry, ("presumed",), self._left_before_rotation if key_rotations else ())
            if key_rotations:
                presumed |= self._members_at_rotation()
            # Sealed copies stay in the database until the master key is rotated, so later backups also contain them.
            self._so_far[key_rotations] = self._so_far.get(key_rotations, NO_TARGETS) | self._sure | presumed
        return self._sure, self._so_far[key_rotations]

    def _members_at_rotation(self) -> Targets:
        """Return the nodes that left after the rotation and were never prepared as DR nodes.

        They received the new key, but a manifest lists them only while they are members.
        """
        machines = {self._known.find_member_machine(node, self._rotated_at) for node in self._unprepared_leavers}
        with_former_key = self._so_far.get(0, NO_TARGETS)
        return frozenset(target for target in with_former_key if target.machine in machines)

    def _recorded(self, entry: Result, kinds: t.Container[str], without: t.Iterable[str] = ()) -> Targets:
        """Return the nodes listed in a backup's manifest whose certainty is one of ``kinds``."""
        pairs = [pair for pair in entry.get("pairs") or () if _read_certainty(pair, _read_release(entry)) in kinds]
        nodes = {str(pair["node"]) for pair in pairs} - set(without)
        records = {str(record["node"]): record for record in entry.get("sealed_for") or ()}
        return frozenset(
            _read_seal_target(record, entry, self._known) for node, record in records.items() if node in nodes
        )

    def _other_members(self, entry: Result, taken: str) -> Targets:
        """Return the members that never joined as DR nodes, and that the manifest therefore lists only by name."""
        recorded = {self._known.name(str(record["node"])) for record in entry.get("sealed_for") or ()}
        machines = list_member_machines(entry.get("members") or (), self._known, taken)
        return frozenset(
            self._known.seal_target(node, machine, _read_release(entry))
            for node, machine in machines.items()
            if self._known.name(node) not in recorded
        )


def list_member_machines(members: t.Iterable[Result], known: RecordedNodes, time: str) -> dict[str, str]:
    """Return the machine that each of these members had at the given time (UTC), keyed by node name."""
    names = (normalise_name(str(member["name"])) for member in members)
    return {name: known.find_member_machine(name, time) for name in names}


def _read_certainty(pair: Result, release: str) -> str:
    """Return how certain it is that a node can decrypt a backup. A member runs its cluster's DSM version."""
    doubts = {reason["code"] for reason in pair.get("reasons") or ()}
    if pair["kind"] == "presumed" and release and doubts == {"VERSION_UNKNOWN"}:
        return "golden"
    return str(pair["kind"])


def _list_attempt_targets(entry: Result, records: t.Iterable[AttemptRecord], known: RecordedNodes) -> Targets:
    """Return the seal targets on which decryption of a backup was attempted, according to ``records``."""
    return frozenset(_read_seal_target(record, entry, known) for record in records if record["backup"] in entry["ids"])


def _read_seal_target(record: AttemptRecord | SealRecord, entry: Result, known: RecordedNodes) -> SealTarget:
    """Return a record's seal target. If the record has no DSM version, the backup's version is assumed."""
    machine = str(record.get("platform_id") or "")
    return known.seal_target(str(record["node"]), machine, str(record.get("version") or _read_release(entry)))
