# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Tracks which deliveries a store has stored, deleted or refused, so that none is transferred twice."""

from __future__ import annotations

import collections
import json
import math
import posixpath
import time
import typing as t
from pathlib import Path

from .._base.filesystem.disk import write_to_store
from .._base.parsers.json_documents import parse_utc_time
from .._cluster.log_records import BackupRecord
from .._store.backups.backup_status import BackupEntry, compute_entry_positions
from .._store.backups.backup_time import (
    BackupTime,
    has_inherited_time,
    read_id_time,
    read_manifest_time,
    read_record_time,
)
from .._store.backups.manifest import Manifest
from .._store.ledger import ledger_state
from .._store.retention import backup_fragments
from .._store.store import ClusterStore
from .._store.store_identity import format_id_time
from .intake import read_optional_json
from .known_data import holds_shipped_data
from .sources import Delivery

#: Number of recent backups whose manifests are always read
_NEWEST = 48
#: Number of refused deliveries that are remembered
_MOST_UNFIT = 1000
#: Maps each name to its end time (s), or to None if it has not ended
Ends = t.Dict[str, t.Optional[int]]
_Row = t.TypeVar("_Row")


class DeliveryExtent(t.NamedTuple):
    """A multi-file delivery that was not published because the backup with this digest contains all its files."""

    digest: str
    oldest: int
    newest: int
    size: int

    def covers(self, delivery: Delivery) -> bool:
        """Return whether a delivery with the same name is smaller and contains no files with different timestamps."""
        is_as_old = self.oldest <= delivery.oldest and 0 < delivery.newest <= self.newest
        return is_as_old and _sum_core_size(delivery) < self.size


class WaitingDelivery(t.NamedTuple):
    """A delivery that has been seen but not stored."""

    fingerprint: str
    earliest: int
    latest: int
    size: int


class OriginalBackup(t.NamedTuple):
    """The backup whose date a directory keeps, however many files are added to it."""

    id: str
    taken: BackupTime


class _KeySet:
    """A virtual set of delivery keys, defined by a test. Years of keys would be too many to list on every run."""

    def __init__(self, test: t.Callable[[str], object]) -> None:
        self._test = test

    def __contains__(self, key: object) -> bool:
        return bool(self._test(str(key)))


class DeliveryHistory:
    """The backups that predate this run.

    :param lazy: whether to read only the newest manifests and any requested through :meth:`look_up`
    """

    def __init__(self, store: ClusterStore, lazy: bool = False) -> None:
        self._store = store
        summary = store.ledger.chain().summary
        self._past = summary.state.past
        self._rare_events = tuple(summary.rare_events)
        #: deliveries that have a stored copy with no known damage
        self.stored = _KeySet(self.find_stored)
        #: deliveries that are never shipped again, because retention has deleted them
        self.gone = _KeySet(self._is_gone)
        #: deliveries that need no transfer
        self.settled = _KeySet(lambda key: key in self.stored or key in self.gone)
        #: deliveries that were left at their source in favour of newer ones, and have not been shipped since
        self.skipped = _KeySet(lambda key: key in self._passed_over and key not in self.settled)
        #: deliveries that an earlier run found to be complete
        self.complete = _KeySet(
            lambda key: key in self._published_keys or key in self.settled or key in self._passed_over
        )
        self._file = Path(store.path, "repeated.json")
        note = read_optional_json(self._file)
        #: digests of deliveries that the store already had under another name or time. If lost, they are fetched again.
        self._repeated = _read_texts(note.get("deliveries"))
        #: the repeated deliveries that a partial deletion could leave a remnant of, keyed by host and name
        self._extents = _read_rows(note.get("extents"), DeliveryExtent)
        #: deliveries whose content was refused, each with the code of the reason
        self.unfit = _read_texts(note.get("unfit"))
        #: backup schedules, and clusters that ran alongside production, each with its end time
        self._schedules = _read_numbers(note.get("schedules"))
        self._running = _read_numbers(note.get("running"))
        #: seconds by which the clock of each host was ahead when it was last measured
        self.clocks = {host: skew for host, skew in _read_numbers(note.get("clocks")).items() if skew is not None}
        #: for each source, the newest delivery that the last shipment left there
        self.waiting = _read_rows(note.get("waiting"), WaitingDelivery)
        self._noted = self._note()
        names = store.backup_names()
        records = store.ledger.state().backups
        older = names[:-_NEWEST] if lazy else []
        repeated = set(self._repeated.values())
        self._unread = {
            name: records[name]
            for name in older
            if records.get(name, {}).get("source") and records[name].get("digest") not in repeated
        }
        self._entries: list[BackupEntry] = []
        self._read([name for name in names if name not in self._unread])

    def look_up(self, paths: t.Container[str]) -> None:
        """Read the manifests of the backups that were shipped from these source paths."""
        wanted = [name for name, record in self._unread.items() if (record["source"] or {}).get("path") in paths]
        if wanted:
            self._read(wanted)

    def _read(self, names: t.Sequence[str]) -> None:
        """Read more manifests and rebuild the indexes."""
        for name in names:
            self._unread.pop(name, None)
        added = self._store.entries(names) if names else ()
        self._entries = sorted([*self._entries, *added], key=lambda entry: entry.id)
        self._index_backups()
        self._index_deliveries()

    def _index_backups(self) -> None:
        """Index the contents of the stored backups."""
        self.manifests: list[Manifest] = []
        self._usable: list[Manifest] = []
        trusted: list[BackupEntry] = []
        self._verified: dict[str, list[BackupEntry]] = {}
        for entry in self._entries:
            if entry.verdict == "ok":
                self._verified.setdefault(entry.content, []).append(entry)
            if not entry.manifest:
                continue
            self.manifests.append(entry.manifest)
            if entry.usable:
                self._usable.append(entry.manifest)
            if entry.usable and not entry.suspect:
                trusted.append(entry)
        self._by_id = {manifest.id: manifest for manifest in self.manifests}
        position = compute_entry_positions(trusted)
        trusted.sort(key=lambda entry: position[entry.first[0]])
        #: backups that new deliveries are compared with, oldest first
        self.trusted = [entry.manifest for entry in trusted if entry.manifest]
        #: content hashes of all backups, including those published by this run
        self.contents = {manifest.content for manifest in self.manifests}

    def _index_deliveries(self) -> None:
        """Index the deliveries and contents currently in the store."""
        self._duplicates = dict(self._repeated)
        self._usable_by_key = {manifest.source["key"]: manifest for manifest in self._usable}
        self._usable_by_digest = {manifest.digest: manifest for manifest in self._usable}
        self._published_keys = {manifest.source["key"] for manifest in self.manifests}
        self._present_digests = {record.get("digest") for record in self._unread.values()}
        self._present_digests.update(manifest.digest for manifest in self.manifests)
        arrived = _KeySet(lambda key: key in self._usable_by_key or self._find_digest(key) is not None)
        self._passed_over = ledger_state.list_skipped_deliveries(self._rare_events, arrived)

    def _find_digest(self, key: str) -> str | None:
        """Return the digest of a delivery that has no backup because it was pruned while good or is a duplicate."""
        pruned = self._past.find_pruned_delivery(key)
        return self._duplicates.get(key) if pruned is None else pruned

    def _is_gone(self, key: str) -> bool:
        if key in self.stored:
            return False
        digest = self._find_digest(key)
        return digest is not None and (not digest or self.is_deleted(digest))

    def find_successor_time(self, key: str) -> float:
        """Return when the backup for which a delivery was skipped was taken, or else when the delivery was skipped."""
        event = self._passed_over[key]
        successors = filter(None, map(self.find_stored, event.data["newer"]))
        return max((read_manifest_time(one).latest for one in successors), default=parse_utc_time(event.time))

    def is_deleted(self, digest: str) -> bool:
        """Return whether retention deleted the last copy of this content while it was still good."""
        return digest not in self._present_digests and bool(self._past.find_pruned_content(digest))

    def find_stored(self, key: str) -> Manifest | None:
        """Return the store's copy of a delivery, unless that is known to be damaged."""
        return self._usable_by_key.get(key) or self._usable_by_digest.get(self._find_digest(key) or "")

    def find_equal_backup(self, content: str) -> Manifest | None:
        """Return the backup with this content, if its last verification succeeded and none of its files is missing."""
        return next(
            (entry.manifest for entry in self._verified.get(content, ()) if not self._store.check_file_sizes(entry)),
            None,
        )

    def find_containing_backup(self, part: Manifest) -> Manifest | None:
        """Return a backup that contains this fragment, ignoring suspect and damaged backups."""
        if not all(part.files.map_core_hashes().values()):
            return None
        published_now = [one for one in self.manifests if one.id not in self._by_id and not one.suspect]
        for whole in reversed([*self.trusted, *published_now]):
            is_fragment = backup_fragments.is_fragment_of(part, whole)
            if is_fragment and not self._store.check_file_sizes(BackupEntry(whole.id, "published", whole, [])):
                return whole
        return None

    def find_backup_of_remains(self, delivery: Delivery) -> str:
        """If a delivery is the remnant of a backup partly deleted at its source, return that backup's ID, else ""."""
        is_one_file = any(item.source == delivery.name for item in delivery.items)
        is_fully_listed = not any(reason.is_hard for reason in delivery.reasons)
        if is_one_file or not is_fully_listed or delivery.key in self.complete:
            return ""
        for backup_id, record in self._past.list_shipped_from(delivery.source.endpoint.host, delivery.name).items():
            manifest = self._by_id.get(backup_id)
            if _is_part_of(delivery, manifest) if manifest else _fits_into(delivery, backup_id, record):
                return backup_id
        # A pruned backup's files are unknown, but the times and size of its copy at this location were recorded.
        extent = self._extents.get(_format_place(delivery))
        if extent and self.is_deleted(extent.digest) and extent.covers(delivery):
            return self._past.find_pruned_content(extent.digest)
        return ""

    def find_original(self, delivery: Delivery) -> OriginalBackup | None:
        """Return the first backup with a delivery's data, if files have since been added to its directory."""
        if delivery.oldest == delivery.newest:
            return None
        if stored := self.find_stored(delivery.key):
            return OriginalBackup(stored.id, read_manifest_time(stored)) if has_inherited_time(stored) else None
        for backup_id, record in self._past.list_shipped_from(delivery.source.endpoint.host, delivery.name).items():
            is_in_between = delivery.oldest <= read_id_time(backup_id) < delivery.newest
            if is_in_between and holds_shipped_data(delivery, backup_id, record):
                manifest = self._by_id.get(backup_id)
                recorded = read_record_time(backup_id, t.cast(BackupRecord, record))
                return OriginalBackup(backup_id, read_manifest_time(manifest) if manifest else recorded)
        return None

    def add(self, manifest: Manifest) -> None:
        """Record a backup published by this run."""
        self.manifests.append(manifest)
        self.contents.add(manifest.content)

    def select_familiar(self, deliveries: t.Iterable[Delivery]) -> set[Delivery]:
        """Return the deliveries whose file name and size match a current or former good backup."""
        trusted = {(posixpath.basename(manifest.source["path"]), manifest.bytes) for manifest in self.trusted}
        looks = {delivery: (posixpath.basename(delivery.name), delivery.size) for delivery in deliveries}
        return {delivery for delivery, look in looks.items() if look in trusted or self._past.has_name_and_size(*look)}

    def schedules(self) -> dict[str, float]:
        """Return each schedule used by past shipments, with the time until which it applied."""
        return {text: math.inf if until is None else until for text, until in self._schedules.items()}

    def ran_until(self, cluster: str) -> float:
        """Return the latest time a cluster may have been running alongside production, as seen by shipments."""
        until = self._running.get(cluster, -math.inf)
        return math.inf if until is None else until

    def note_schedule(self, schedule: str) -> None:
        self._schedules = _update_end_times(self._schedules, [schedule])

    def note_running(self, clusters: t.Collection[str]) -> None:
        """Record which clusters are currently running alongside production."""
        self._running = _update_end_times(self._running, clusters)

    def remember(self, delivery: Delivery, digest: str) -> None:
        """Remember that a delivery is the backup with this digest, or a fragment of it."""
        self._repeated[delivery.key] = digest
        if len(delivery.core) > 1:
            self._extents[_format_place(delivery)] = DeliveryExtent(
                digest, delivery.oldest, delivery.newest, _sum_core_size(delivery)
            )
        self._save()

    def save(self) -> None:
        """Save this run's records, unless the store has no backups yet."""
        if self.manifests and self._note() != self._noted:
            self._save()

    def _save(self) -> None:
        self._noted = self._note()
        write_to_store(str(self._file), json.dumps(self._noted).encode("ascii"))

    def _note(self) -> dict[str, t.Any]:
        return {
            "deliveries": dict(self._repeated),
            "extents": dict(self._extents),
            "unfit": dict(list(self.unfit.items())[-_MOST_UNFIT:]),
            "schedules": self._schedules,
            "running": self._running,
            "clocks": dict(self.clocks),
            "waiting": dict(self.waiting),
        }


def _is_part_of(delivery: Delivery, manifest: Manifest) -> bool:
    """Return whether a delivery's files are a strict subset of a backup's, with matching sizes and times.

    If all the remaining files are in one directory, the delivery's paths may omit the parent directories.
    """
    paths = collections.defaultdict(list)
    for file in manifest.files:
        paths[posixpath.basename(file.path), file.size, file.mtime].append(file.path)
    for item in delivery.core:
        alike = paths[posixpath.basename(item.path), item.attributes.size, item.attributes.mtime]
        if not any(path == item.path or item.source.endswith(f"/{path}") for path in alike):
            return False
    return len(delivery.core) < manifest.files.core_count


def _fits_into(delivery: Delivery, backup_id: str, record: t.Mapping[str, t.Any]) -> bool:
    """Like :func:`_is_part_of`, for a backup whose manifest is gone: the delivery is smaller and has no new files.

    The record holds the oldest file's time, and the backup ID holds the newest file's time.
    """
    is_as_old = (
        record.get("oldest_mtime", math.inf) <= delivery.oldest and format_id_time(delivery.newest) <= backup_id[9:]
    )
    return bool(delivery.newest and is_as_old and delivery.size < record.get("bytes", 0))


def _format_place(delivery: Delivery) -> str:
    return f"{delivery.source.endpoint.place}:{delivery.name}"


def _sum_core_size(delivery: Delivery) -> int:
    return sum(item.attributes.size for item in delivery.core)


def _read_rows(table: object, kind: t.Callable[[str, int, int, int], _Row]) -> dict[str, _Row]:
    rows = table.items() if isinstance(table, dict) else ()
    form = [str, int, int, int]
    return {place: kind(*row) for place, row in rows if isinstance(row, list) and list(map(type, row)) == form}


def _read_texts(table: object) -> dict[str, str]:
    return {key: str(value) for key, value in table.items()} if isinstance(table, dict) else {}


def _read_numbers(table: object) -> Ends:
    if not isinstance(table, dict):
        return {}
    return {name: end for name, end in table.items() if end is None or isinstance(end, int)}


def _update_end_times(ends: Ends, lasting: t.Collection[str]) -> Ends:
    """Update end times: names in ``lasting`` have no end, and any other open entry ends now."""
    now = math.ceil(time.time())
    ended = {name: now if end is None else end for name, end in ends.items()}
    return {**ended, **dict.fromkeys(lasting)}
