# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Compares new deliveries with their source's trusted backups. The rules are in :mod:`suspects`."""

from __future__ import annotations

import contextlib
import itertools
import typing as t
from dataclasses import replace
from pathlib import Path

from ..._base.errors import DsmError
from ..._base.problems import Problem
from ..._store.archives import archive_reader, sstable
from ..._store.backups import backup_time, suspects
from ..._store.backups.file_list import count_parts
from ..._store.backups.freshness import parse_backup_schedule
from ..._store.backups.manifest import Manifest
from ..._store.backups.suspects import BackupShape
from ..._store.retention import backup_fragments
from ..._store.store import ClusterStore
from ..arguments import Options
from ..deliveries import DeliveryCollector
from ..delivery_history import DeliveryHistory
from ..sources import HEAD, Delivery, Source
from . import backup_owners
from .delivery_floods import check_delivery_flood, check_past_delivery_flood

#: A delivery cannot displace a recent backup if it is this many seconds older than the newest, or older than all.
_ARCHIVED_AFTER = 30 * 86400
#: Maximum number of files per backup whose format is checked
_MOST_READ = 32
_MAY_BE_AUDIT_LOG = Problem(
    "MAY_BE_AUDIT_LOG",
    "audit log backups are delivered to the same directory, and dsm_backup_exclude does not exclude them",
)
_UNDATED = Problem(
    "CLOCK_SKEW", "its files are dated in the future, so it may be older than the backups that arrived with it"
)


class SuspectScreening:
    """The screening for one run. ``new`` holds the deliveries that are not yet stored, except the requested backup."""

    def __init__(
        self,
        store: ClusterStore,
        options: Options,
        history: DeliveryHistory,
        arrivals: DeliveryCollector,
        new: t.Sequence[Delivery],
    ) -> None:
        self._store = store
        self._arrivals = arrivals
        self._options = options
        self._history = history
        self._shapes: dict[str, BackupShape] = {}
        self._trusted: dict[Source, list[Manifest]] = {}
        self._names = {manifest.source["path"] for manifest in history.trusted}
        self._contents = {manifest.content for manifest in history.trusted}
        self._floods: dict[Delivery, list[Problem]] = {}
        self._undated = self._find_undated(new)
        #: deliveries with a good backup's name and size, which are probably that backup with a new timestamp
        self._familiar: set[Delivery] = set()
        if new and parse_backup_schedule(options["cron_schedule"]):
            self._familiar = history.select_familiar(new)
            for source in dict.fromkeys(delivery.source for delivery in new):
                self._find_floods(source, [delivery for delivery in new if delivery.source is source])

    def check_at_source(self, delivery: Delivery) -> list[Problem]:
        """Return any reasons for suspicion that can be detected without transferring the delivery."""
        problems = self._judged(delivery, _peek_at_source(delivery) if self._before(delivery.source) else [])
        if delivery in self._familiar:
            return [problem for problem in problems if problem.code != "FLOOD"]
        return problems

    def landed(self, delivery: Delivery, manifest: Manifest, data: Path) -> Manifest:
        """Return the manifest of a delivery transferred to ``data``, with any reasons for suspicion.

        A duplicate of a good backup is never suspect.
        """
        heads = _read_heads(data, manifest)
        problems = [] if manifest.content in self._contents else self._judged(delivery, heads)
        return (
            replace(manifest, suspect=tuple(problems), begins=_build_delivery_shape(delivery, heads).begins)
            if problems
            else manifest
        )

    def is_bloated(self, delivery: Delivery) -> bool:
        return suspects.is_bloated(delivery.size, self._before(delivery.source))

    def trust(self, source: Source, manifest: Manifest) -> None:
        """Add a newly published backup to the baseline for later deliveries."""
        trusted = self._of(source)
        if not trusted or not backup_time.read_manifest_time(trusted[-1]).is_newer_than(
            backup_time.read_manifest_time(manifest)
        ):
            trusted.append(manifest)
        self._names.add(manifest.source["path"])
        self._contents.add(manifest.content)

    def count_usual_files(self, source: Source, manifest: Manifest) -> int:
        """Return the previous backups' lowest file count if ``manifest`` is the newest and has fewer files, else 0."""
        trusted = self._of(source)
        fuller = backup_fragments.list_fuller_backups(trusted) if trusted[-1] is manifest else []
        return min((backup.files.core_count for backup in fuller), default=0)

    def _judged(self, delivery: Delivery, heads: t.Sequence[bytes]) -> list[Problem]:
        if any(reason.code == "TOO_SMALL" for reason in delivery.reasons):
            # The delivery was refused because of its size, and an operator has overridden the refusal.
            return []
        found = self._differences(delivery, heads) or list(self._floods.get(delivery, ()))
        if delivery in self._undated:
            found.append(_UNDATED)
        are_excluded = bool(self._options["extend_exclude"] or delivery.source.audit_logs)
        if delivery.source.shared_with_audit_log and not are_excluded:
            found.append(_MAY_BE_AUDIT_LOG)
        return found

    def _differences(self, delivery: Delivery, heads: t.Sequence[bytes]) -> list[Problem]:
        shape = _build_delivery_shape(delivery, heads)
        found = suspects.check_against_earlier_backups(shape, self._before(delivery.source), self._names)
        return [*found, *self._check_parts(delivery)]

    def _check_parts(self, delivery: Delivery) -> list[Problem]:
        """Check whether a delivery has fewer files than the preceding backups."""
        is_overridden = any(reason.code == suspects.LACKS_PARTS for reason in delivery.reasons)
        if is_overridden:
            return []
        written = self._arrivals.written(delivery)
        # A directory that has gained files is not another backup, and does not show the usual number.
        earlier = (
            manifest.files.part_count
            for manifest in reversed(self._of(delivery.source))
            if not backup_time.has_inherited_time(manifest)
            and not backup_time.read_manifest_time(manifest).is_newer_than(written)
        )
        parts = count_parts([item.path for item in delivery.data])
        return suspects.check_part_count(parts, list(itertools.islice(earlier, suspects.COMPARED)))

    def _of(self, source: Source) -> list[Manifest]:
        """Return the trusted backups that a source's cluster has delivered to it, oldest first."""
        if source not in self._trusted:
            place = self._arrivals.places[source]
            cluster = place.rival if place.is_foreign and source.named_for else self._arrivals.mine
            own = (manifest for manifest in self._history.trusted if manifest.fingerprint == cluster)
            at = source.endpoint.host, source.path
            self._trusted[source] = [manifest for manifest in own if backup_owners.is_from_source(manifest.source, *at)]
        return self._trusted[source]

    def _before(self, source: Source) -> list[BackupShape]:
        last = self._of(source)[-suspects.COMPARED :]
        for manifest in last:
            if manifest.id not in self._shapes:
                heads = _read_heads(Path(self._store.data_path(manifest.id)), manifest)
                self._shapes[manifest.id] = _build_shape(
                    manifest.source["path"], manifest.bytes, [file.path for file in manifest.files], heads
                )
        return [self._shapes[manifest.id] for manifest in last]

    def _find_undated(self, new: t.Sequence[Delivery]) -> set[Delivery]:
        """Return the deliveries of unknown age that would outrank dated deliveries from the same source."""
        skews = {delivery: self._arrivals.clock_skew(delivery) for delivery in new}
        undated = {delivery for delivery, skew in skews.items() if skew and skew.is_wrong}
        with_dated = {delivery.source for delivery in new if delivery not in undated}
        return {delivery for delivery in undated if delivery.source in with_dated}

    def _find_floods(self, source: Source, arrived: t.Sequence[Delivery]) -> None:
        """Record which of a source's new deliveries are part of a flood.

        Old files that were touched, copied back or skipped for lack of space do not count against deliveries that
        continue the backup series.
        """
        trusted = self._of(source)
        if not trusted:
            return
        oldest, newest = backup_time.read_manifest_time(trusted[0]), backup_time.read_manifest_time(trusted[-1])
        written = {delivery: self._arrivals.written(delivery) for delivery in arrived}
        long_ago = max(oldest.latest, newest.latest - _ARCHIVED_AFTER)
        ancient = {
            delivery: taken
            for delivery, taken in written.items()
            if taken.is_before(long_ago) or delivery.key in self._history.skipped
        }
        others = [delivery for delivery in arrived if delivery not in ancient]
        unknown = [delivery for delivery in others if delivery not in self._familiar]
        continuing = [delivery for delivery in unknown if not newest.is_newer_than(written[delivery])]
        self._floods.update(
            dict.fromkeys(ancient, check_past_delivery_flood([*ancient.values()], self._history.schedules()))
        )
        self._floods.update(dict.fromkeys(others, self._flood(trusted, others)))
        self._floods.update(dict.fromkeys(continuing, self._flood(trusted, continuing)))

    def _flood(self, trusted: t.Sequence[Manifest], deliveries: t.Sequence[Delivery]) -> list[Problem]:
        """Return a problem if these deliveries are too many."""
        schedules = self._history.schedules()
        fit = [delivery for delivery in deliveries if delivery.key not in self._history.unfit]
        if not check_delivery_flood(len(fit), trusted, schedules):
            return []
        # Files that are already suspect may remain at the source for a long time. They must not make good backups
        # suspect.
        usual = [delivery for delivery in fit if not self._differences(delivery, _peek_at_source(delivery))]
        return check_delivery_flood(len(usual), trusted, schedules)


def _build_delivery_shape(delivery: Delivery, heads: t.Sequence[bytes]) -> BackupShape:
    return _build_shape(delivery.name, delivery.size, [item.path for item in delivery.core], heads)


def _build_shape(name: str, size: int, paths: t.Sequence[str], heads: t.Sequence[bytes]) -> BackupShape:
    """Return a backup's shape. ``heads`` holds the first bytes of each large file that was read."""
    if sstable.is_snapshot(paths):
        return BackupShape(name, size, frozenset({"snapshot"}))
    is_single = len(paths) == 1 and bool(heads)
    return BackupShape(
        name, size, frozenset(map(archive_reader.detect_archive_format, heads)), heads[0][:8] if is_single else b""
    )


def _read_heads(data: Path, manifest: Manifest) -> list[bytes]:
    """Return the first bytes of a backup's largest file and of any files of similar size."""
    files = sorted(manifest.files, key=lambda file: file.size, reverse=True)[:_MOST_READ]
    heads = []
    for large in (file for file in files if file.size * suspects.BLOATED >= files[0].size):
        with contextlib.suppress(OSError), open(data / large.path, "rb") as file:
            heads.append(file.read(HEAD))
    return heads


def _peek_at_source(delivery: Delivery) -> list[bytes]:
    """Return the first bytes of the largest file at the source. Read errors are left for the transfer to report."""
    try:
        return [delivery.head()]
    except DsmError:
        delivery.source.link.close()
        return []
