# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Remembers which deliveries a store has stored, deleted or refused, so that none is transferred twice."""

from __future__ import annotations

import collections
import json
import math
import posixpath
import time
import typing as t
from pathlib import Path

from .._base.filesystem.disk import write_to_store
from .._store.archives.sidecar_files import is_sidecar
from .._store.backups.backup_status import BackupEntry, compute_entry_positions
from .._store.backups.manifest import Manifest
from .._store.ledger import ledger_state
from .._store.retention import backup_fragments
from .._store.store import ClusterStore
from .._store.store_identity import format_id_time
from .intake import read_optional_json
from .sources import Delivery

#: Number of the newest backups whose manifests are read in any case
_NEWEST = 48
#: Number of refused deliveries that are remembered
_MOST_UNFIT = 1000
#: For each name, the time (s) at which it has ended, or None while it lasts
Ends = t.Dict[str, t.Optional[int]]
_Row = t.TypeVar("_Row")


class DeliveryExtent(t.NamedTuple):
    """A delivery of several files that was not published, because the backup with this digest has them all."""

    digest: str
    oldest: int
    newest: int
    size: int

    def covers(self, delivery: Delivery) -> bool:
        """Return whether a delivery of the same name is smaller, and has no file with another time."""
        is_as_old = self.oldest <= delivery.oldest and 0 < delivery.newest <= self.newest
        return is_as_old and _sum_core_size(delivery) < self.size


class WaitingDelivery(t.NamedTuple):
    """A delivery that was seen, and not stored."""

    fingerprint: str
    earliest: int
    latest: int
    size: int


class DeliveryHistory:
    """The backups that came before this run.

    :param lazy: whether to read only the newest manifests, and those that :meth:`look_up` is asked for
    """

    def __init__(self, store: ClusterStore, lazy: bool = False) -> None:
        self._store = store
        self._log = store.ledger.chain().events
        self._pruned = [event.data for event in self._log if event.kind == "pruned"]
        #: the records of the backups that were shipped from each host and path, by their ids
        self._shipped: dict[tuple[str, str], dict[str, t.Mapping[str, t.Any]]] = collections.defaultdict(dict)
        for event in self._log:
            if event.kind == "shipped" and (source := event.data.get("source")):
                self._shipped[source.get("host"), source.get("path")][event.subject] = event.data
        self._file = Path(store.path, "repeated.json")
        note = read_optional_json(self._file)
        #: digests of deliveries that the store already had under another name or time. If lost, they are fetched again.
        self._repeated = _read_texts(note.get("deliveries"))
        #: those of them that a deletion can leave a part of, by host and name
        self._extents = _read_rows(note.get("extents"), DeliveryExtent)
        #: deliveries whose content was refused, each with the code of the reason
        self.unfit = _read_texts(note.get("unfit"))
        #: schedules of the backups, and clusters that ran beside production, each with the time until which it did
        self._schedules = _read_numbers(note.get("schedules"))
        self._running = _read_numbers(note.get("running"))
        #: seconds by which the clock of each host was ahead when it was last measured
        self.clocks = {host: skew for host, skew in _read_numbers(note.get("clocks")).items() if skew is not None}
        #: for each source, the newest delivery that its last shipment has left there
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
        """Read the manifests of the backups that had these paths at their source."""
        wanted = [name for name, record in self._unread.items() if (record["source"] or {}).get("path") in paths]
        if wanted:
            self._read(wanted)

    def _read(self, names: t.Sequence[str]) -> None:
        """Read the manifests of more backups, and conclude again from all that were read."""
        for name in names:
            self._unread.pop(name, None)
        added = self._store.entries(names) if names else ()
        self._entries = sorted([*self._entries, *added], key=lambda entry: entry.id)
        self._index_backups()
        self._index_deleted()
        self._index_deliveries()

    def _index_backups(self) -> None:
        """Note what the backups in the store contain."""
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
        self._wholes: backup_fragments.WholeBackupIndex | None = None
        position = compute_entry_positions(trusted)
        trusted.sort(key=lambda entry: position[entry.first[0]])
        #: backups that new deliveries are compared with, oldest first
        self.trusted = [entry.manifest for entry in trusted if entry.manifest]
        #: contents of all backups, also of those that this run has published
        self.contents = {manifest.content for manifest in self.manifests}

    def _index_deleted(self) -> None:
        """Note which contents retention has deleted on purpose."""
        last_verdicts = {pruned.get("digest"): pruned.get("verdict") for pruned in self._pruned}
        pruned_while_good = {digest for digest, verdict in last_verdicts.items() if verdict != "failed"}
        present = {manifest.digest for manifest in self.manifests}
        present_unread = {record.get("digest") for record in self._unread.values()}
        #: digests of backups whose last copy was good when retention deleted it
        self.deleted = pruned_while_good - present - present_unread

    def _index_deliveries(self) -> None:
        """Note which deliveries need no transfer, by their keys."""
        # The digests of deliveries that have no backup of their own: duplicates, and those that were pruned while good.
        digests: dict[str, t.Any] = dict(self._repeated)
        for pruned in self._pruned:
            if pruned.get("verdict") != "failed":
                digests[str(pruned.get("key"))] = pruned.get("digest")

        usable_by_digest = {manifest.digest: manifest for manifest in self._usable}
        #: deliveries of which the store has a copy that is not known to be damaged
        self.stored = {key: usable_by_digest[digest] for key, digest in digests.items() if digest in usable_by_digest}
        self.stored.update((manifest.source["key"], manifest) for manifest in self._usable)

        deleted = {key for key, digest in digests.items() if not digest or digest in self.deleted}
        passed_over = ledger_state.list_skipped_deliveries(self._log, {*self.stored, *digests})
        #: deliveries that are never shipped (again): deleted by retention, or skipped for a newer one
        self.gone = (deleted | passed_over) - set(self.stored)
        #: deliveries that an earlier run has found complete
        self.complete = {*self.stored, *self.gone, *(manifest.source["key"] for manifest in self.manifests)}

    def find_equal_backup(self, content: str) -> Manifest | None:
        """Return the backup with this content, if its last verification succeeded and none of its files is missing."""
        return next(
            (entry.manifest for entry in self._verified.get(content, ()) if not self._store.check_file_sizes(entry)),
            None,
        )

    def find_containing_backup(self, part: Manifest) -> Manifest | None:
        """Return a backup of which this is a fragment. One that is suspect or damaged keeps no delivery out."""
        if not all(file.sha256 for file in part.core):
            return None
        if self._wholes is None:
            published_now = [one for one in self.manifests if one.id not in self._by_id and not one.suspect]
            self._wholes = backup_fragments.WholeBackupIndex([*self.trusted, *published_now])
        for whole in self._wholes.find_containing(part):
            if not self._store.check_file_sizes(BackupEntry(whole.id, "published", whole, [])):
                return whole
        return None

    def find_backup_of_remains(self, delivery: Delivery) -> str:
        """Return the id of the backup of which a delivery is what a deletion at its source has left, or ""."""
        is_one_file = any(item.source == delivery.name for item in delivery.items)
        is_fully_listed = not any(reason.hard for reason in delivery.reasons)
        if is_one_file or not is_fully_listed or delivery.key in self.complete:
            return ""
        for backup_id, record in self._shipped.get((delivery.source.endpoint.host, delivery.name), {}).items():
            manifest = self._by_id.get(backup_id)
            if _is_part_of(delivery, manifest) if manifest else _fits_into(delivery, backup_id, record):
                return backup_id
        # The files of a pruned backup are unknown, but not the times and the size that a copy of it had here.
        extent = self._extents.get(_format_place(delivery))
        if extent and extent.digest in self.deleted and extent.covers(delivery):
            pruned = (event for event in reversed(self._log) if event.kind == "pruned")
            return next(str(event.subject) for event in pruned if event.data.get("digest") == extent.digest)
        return ""

    def add(self, manifest: Manifest) -> None:
        """Note a backup that this run has published."""
        self.manifests.append(manifest)
        self.contents.add(manifest.content)
        if self._wholes and not manifest.suspect:
            self._wholes.add(manifest)

    def list_names_and_sizes(self) -> set[tuple[str, int]]:
        """Return the file name and the bytes of each good backup that the store has or had."""
        shipped = [event.data for event in self._log if event.kind == "shipped" and event.data.get("source")]
        good = [(record["source"]["path"], record.get("bytes", 0)) for record in shipped if not record.get("suspect")]
        good += [(manifest.source["path"], manifest.bytes) for manifest in self.trusted]
        return {(posixpath.basename(path), size) for path, size in good}

    def schedules(self) -> dict[str, float]:
        """Return each schedule that shipments were given, with the time until which it was in force."""
        return {text: math.inf if until is None else until for text, until in self._schedules.items()}

    def ran_until(self, cluster: str) -> float:
        """Return until when a cluster may have run beside production, as far as shipments have seen it."""
        until = self._running.get(cluster, -math.inf)
        return math.inf if until is None else until

    def note_schedule(self, schedule: str) -> None:
        self._schedules = _update_end_times(self._schedules, [schedule])

    def note_running(self, clusters: t.Collection[str]) -> None:
        """Note which clusters run beside production now."""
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
        """Save what this run has noted, unless the store has no backup yet."""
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
    """Return whether a backup has all files of a delivery, with their sizes and times, and more.

    If all that is left is in one directory, the paths of a delivery may lack the directories above it.
    """
    paths = collections.defaultdict(list)
    for file in manifest.files:
        paths[posixpath.basename(file.path), file.size, file.mtime].append(file.path)
    for item in delivery.core:
        alike = paths[posixpath.basename(item.path), item.attributes.size, item.attributes.mtime]
        if not any(path == item.path or item.source.endswith(f"/{path}") for path in alike):
            return False
    return len(delivery.core) < sum(not is_sidecar(posixpath.basename(one.path), one.size) for one in manifest.files)


def _fits_into(delivery: Delivery, backup_id: str, record: t.Mapping[str, t.Any]) -> bool:
    """Return the same for a backup whose manifest is gone: the delivery is smaller, and no file of it is new.

    The record has the time of the first file, and the id that of the last.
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
    """Return the ends of things, of which these last now. The others have ended now at the latest."""
    now = math.ceil(time.time())
    ended = {name: now if end is None else end for name, end in ends.items()}
    return {**ended, **dict.fromkeys(lasting)}
