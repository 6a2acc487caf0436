# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Compares new deliveries with the trusted backups of their source. :mod:`suspects` has the rules."""

from __future__ import annotations

import contextlib
import posixpath
import time
import typing as t
from dataclasses import replace
from datetime import datetime, timezone
from pathlib import Path

from .._base import cron
from .._base.documents import Problem, utc_seconds, utc_text
from .._base.errors import DsmError
from .._store import archive_check, sstable, suspects
from .._store.freshness import taken
from .._store.manifest import Manifest
from .._store.store import ClusterStore
from .._store.suspects import Shape
from . import owners
from .arguments import Options
from .history import History
from .sources import HEAD, Delivery, Source

_DAY, _HOUR = 86400, 3600
#: Files of one backup whose format is looked at
_MOST_READ = 32
_MAY_BE_AUDIT_LOG = Problem(
    "MAY_BE_AUDIT_LOG",
    "backups of the audit log are delivered to the same directory, and dsm_backup_exclude does not name them",
)


class Screening:
    """The suspicions of one run. ``new``: the deliveries that the store lacks, except one that the run requested."""

    def __init__(self, store: ClusterStore, options: Options, history: History, new: t.Sequence[Delivery]) -> None:
        self._store, self._options, self._history = store, options, history
        self._shapes: dict[str, Shape] = {}
        self._trusted: dict[Source, list[Manifest]] = {}
        self._names = {one.source["path"] for one in history.trusted}
        self._contents = {one.content for one in history.trusted}
        self._floods: dict[Delivery, list[Problem]] = {}
        for source in dict.fromkeys(one.source for one in new):
            arrived = [one for one in new if one.source is source]
            if self._flood(source, arrived):
                # Files that are suspect anyway may stay at the source for long. They make no good backup suspect.
                usual = [one for one in arrived if not self._differences(one, _peek(one))]
                self._floods.update(dict.fromkeys(usual, self._flood(source, usual)))

    def at_source(self, one: Delivery) -> list[Problem]:
        """Return why a delivery is suspect, as far as that shows without transferring it."""
        return self._judged(one, _peek(one) if self._before(one.source) else [])

    def landed(self, one: Delivery, manifest: Manifest, data: Path) -> Manifest:
        """Add why a delivery that was transferred to ``data`` is suspect. Another copy of a good backup is not."""
        heads = _heads(data, manifest)
        problems = [] if manifest.content in self._contents else self._judged(one, heads)
        return (
            replace(manifest, suspect=tuple(problems), begins=_of_delivery(one, heads).begins) if problems else manifest
        )

    def is_bloated(self, one: Delivery) -> bool:
        return suspects.is_bloated(one.size, self._before(one.source))

    def trust(self, source: Source, manifest: Manifest) -> None:
        """Compare later deliveries with a backup that this run has published."""
        self._of(source).append(manifest)
        self._names.add(manifest.source["path"])
        self._contents.add(manifest.content)

    def _judged(self, one: Delivery, heads: t.Sequence[bytes]) -> list[Problem]:
        if any(reason.code == "TOO_SMALL" for reason in one.reasons):
            # It was refused for its size, and a person has accepted that.
            return []
        found = [*self._differences(one, heads), *self._floods.get(one, ())]
        is_told_apart = bool(self._options["extend_exclude"] or one.source.audit_logs)
        if one.source.shared_with_audit_log and not is_told_apart:
            found.append(_MAY_BE_AUDIT_LOG)
        return found

    def _differences(self, one: Delivery, heads: t.Sequence[bytes]) -> list[Problem]:
        return list(suspects.differences(_of_delivery(one, heads), self._before(one.source), self._names))

    def _of(self, source: Source) -> list[Manifest]:
        """The trusted backups that this cluster has delivered to a source, oldest first."""
        if source not in self._trusted:
            own = (one for one in self._history.trusted if one.fingerprint == self._options["cluster"]["fingerprint"])
            at = source.endpoint.host, source.path
            self._trusted[source] = [one for one in own if owners.is_from(one.source, *at)]
        return self._trusted[source]

    def _before(self, source: Source) -> list[Shape]:
        last = self._of(source)[-suspects.COMPARED :]
        for one in last:
            if one.id not in self._shapes:
                heads = _heads(Path(self._store.data_path(one.id)), one)
                self._shapes[one.id] = _shape(one.source["path"], one.bytes, [file.path for file in one.files], heads)
        return [self._shapes[one.id] for one in last]

    def _flood(self, source: Source, arrived: t.Sequence[Delivery]) -> list[Problem]:
        """Compare the number of backups with the schedule: since the last shipment, and in about a day.

        Times of new files are whatever their sender wants, so only those of trusted backups and this clock count.
        """
        trusted, schedule, now = self._of(source), _schedule(self._options["cron_schedule"]), time.time()
        if not trusted or schedule is None:
            return []
        known = {(posixpath.basename(one.source["path"]), one.bytes) for one in trusted}
        fresh = [one for one in arrived if (posixpath.basename(one.name), one.size) not in known]
        count = sum(one.key not in self._history.unfit for one in fresh)
        # The first shipment may have had any backlog.
        day_begins = max(now - _DAY, utc_seconds(trusted[0].published_at) + _HOUR)
        earlier = [one for one in trusted if utc_seconds(one.published_at) <= day_begins] or trusted
        today = [one for one in trusted[len(earlier) :] if one.snapshot_source != "observed" and not one.suspect]
        for last, number, by_hand in (
            (trusted[-1], count, suspects.BY_HAND_AT_ONCE),
            (earlier[-1], count + len(today), suspects.BY_HAND_IN_A_DAY),
        ):
            since = max(0.0, taken(last))
            scheduled = schedule.firings_between(_moment(since), _moment(now), enough=number)
            if found := suspects.flood(number, scheduled, by_hand, utc_text(since)):
                return found
        return []


def _of_delivery(one: Delivery, heads: t.Sequence[bytes]) -> Shape:
    return _shape(one.name, one.size, [item.path for item in one.core], heads)


def _shape(name: str, size: int, paths: t.Sequence[str], heads: t.Sequence[bytes]) -> Shape:
    """``heads``: the beginnings of those large files that were read."""
    if any(path.endswith(f"-{sstable.CONTENTS}") for path in paths):
        return Shape(name, size, frozenset({"snapshot"}))
    is_single = len(paths) == 1 and bool(heads)
    return Shape(name, size, frozenset(map(archive_check.format_of, heads)), heads[0][:8] if is_single else b"")


def _heads(data: Path, manifest: Manifest) -> list[bytes]:
    """The beginnings of the largest file of a backup, and of those that are not much smaller."""
    files = sorted(manifest.files, key=lambda file: file.size, reverse=True)[:_MOST_READ]
    heads = []
    for one in (file for file in files if file.size * suspects.BLOATED >= files[0].size):
        with contextlib.suppress(OSError), open(data / one.path, "rb") as file:
            heads.append(file.read(HEAD))
    return heads


def _peek(one: Delivery) -> list[bytes]:
    """The beginning of the largest file at the source. If it cannot be read, the transfer says why."""
    try:
        return [one.head()]
    except DsmError:
        one.source.link.close()
        return []


def _schedule(text: str | None) -> cron.Schedule | None:
    with contextlib.suppress(cron.CronError):
        return cron.parse(text) if text else None
    return None


def _moment(seconds: float) -> datetime:
    return datetime.fromtimestamp(seconds, timezone.utc)
