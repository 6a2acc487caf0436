# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The single place that determines when a backup was taken and which of two backups is newer. No side effects.

A backup's age is the age of its data, regardless of when it arrived. Its time is derived from fields present in every
manifest, and is expressed in seconds on the store's clock. If the source's clock skew was not measured, it is assumed
to be zero.
"""

from __future__ import annotations

import itertools
import math
import posixpath
import re
import typing as t
from dataclasses import replace

from ..._base.parsers.json_documents import format_utc_time, parse_utc_time
from ..._cluster.log_records import BackupRecord
from ..archives.sidecar_files import is_sidecar
from ..document_formats import is_time
from .file_list import find_writing_period, mark_data_files
from .manifest import Manifest

#: Maximum difference (s) between the clocks of hosts with time synchronisation.
MAX_SKEW = 300
#: In a manifest's accepted codes, means that the file times come from a copy. Only the snapshot start dates it.
COPIED = "CLOCK_SKEW"
#: In a manifest's accepted codes, precedes an earliest time that comes from an earlier record of the same data.
#: It has no key of its own, because a timer of an older release would treat such a manifest as damaged.
_EARLIEST = "EARLIEST:"
_TIME_IN_ID = re.compile(r"\d+-(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z")

#: A backup as ``backup_info`` or ``backup_ship`` returns it
Described = t.Mapping[str, t.Any]


class BackupTime(t.NamedTuple):
    """The earliest and latest times at which a backup could have been taken.

    Age and data loss are measured from the earliest time, which is also the time shown to operators.
    """

    earliest: float
    latest: float

    @classmethod
    def at(cls, moment: float) -> BackupTime:
        return cls(moment, moment)

    @property
    def text(self) -> str:
        return format_utc_time(self.earliest)

    def as_seconds(self) -> tuple[int, int]:
        """Return the range in whole seconds, as events record it."""
        return math.floor(self.earliest), math.ceil(self.latest)

    def age(self, now: float) -> float:
        return now - self.earliest

    def is_before(self, moment: float) -> bool:
        """Return whether the backup certainly lacks everything written from ``moment`` onwards."""
        return self.latest < moment

    def may_be_before(self, moment: float) -> bool:
        return self.earliest < moment

    def is_newer_than(self, other: BackupTime) -> bool:
        return self.latest > other.latest


def is_in_the_future(moment: float, now: float) -> bool:
    """Return whether a past event appears to be in the future, which means that the clock cannot be used for ages."""
    return moment > now + MAX_SKEW


def compute_age(moment: float, now: float) -> int | None:
    """Return the seconds since an event, or None if it is further in the future than normal clock skew allows."""
    return None if is_in_the_future(moment, now) else max(0, int(now - moment))


def read_manifest_time(manifest: Manifest, first_published: str = "") -> BackupTime:
    """Return when a backup was taken.

    :param first_published: when the store first received this backup, if it has since been fetched again
    """
    found = _compute_backup_time(
        written=read_stored_file_times(manifest),
        started=manifest.snapshot_started,
        is_exact=manifest.snapshot_source == "observed" or COPIED in manifest.accepted,
        published=first_published or manifest.published_at,
    )
    return _apply_earliest_time(found, manifest.accepted)


def add_earliest_time(manifest: Manifest, earliest: float) -> Manifest:
    """Return a manifest that is dated no later than an earlier record of its data."""
    return replace(manifest, accepted=(*manifest.accepted, f"{_EARLIEST}{format_utc_time(earliest)}"))


def has_inherited_time(manifest: Manifest) -> bool:
    """Return whether a backup is dated by an earlier record of its data."""
    return any(code.startswith(_EARLIEST) for code in manifest.accepted)


def _apply_earliest_time(taken: BackupTime, accepted: t.Iterable[str]) -> BackupTime:
    for text in (code[len(_EARLIEST) :] for code in accepted if code.startswith(_EARLIEST)):
        if is_time(text):
            return taken._replace(earliest=min(taken.earliest, parse_utc_time(text)))
    return taken


def is_undated(manifest: Manifest) -> bool:
    """Return whether a backup's only known time is when it was copied to the source."""
    return COPIED in manifest.accepted and not manifest.snapshot_started


def read_result_time(backup: Described) -> BackupTime | None:
    """Return the time of a backup in a module result, or None if the result contains no times."""
    if "taken" in backup:
        return BackupTime(*backup["taken"])
    files = _select_data_files(backup.get("files") or ())
    found = _compute_backup_time(
        written=read_file_times(files, (backup.get("source") or {}).get("clock_skew")),
        started=backup.get("snapshot_started"),
        is_exact=backup.get("snapshot_source") != "attested" or COPIED in (backup.get("accepted") or ()),
        published=backup.get("published_at"),
    )
    return _apply_earliest_time(found, backup.get("accepted") or ()) if found.latest < math.inf else None


def _select_data_files(files: t.Sequence[Described]) -> list[tuple[str, float]]:
    """Return the path and modification time of each data file in a module result."""
    paths = [str(file.get("path")) for file in files]
    is_core = [not is_sidecar(posixpath.basename(path), file.get("size", 1)) for path, file in zip(paths, files)]
    return list(itertools.compress(zip(paths, (file["mtime"] for file in files)), mark_data_files(paths, is_core)))


def read_id_time(backup_id: str) -> float:
    """Return when a backup's last file was written, by the source's clock, or 0 if its ID does not say."""
    stamp = _TIME_IN_ID.fullmatch(backup_id)
    try:
        return parse_utc_time("{}-{}-{}T{}:{}:{}Z".format(*stamp.groups())) if stamp else 0.0
    except ValueError:
        return 0.0


def is_dated_by_id(manifest: Manifest) -> bool:
    """Return whether a backup's ID gives the time of its data. If not, the event log must record the time."""
    _first, last = manifest.files.period or (0, 0)
    return not has_inherited_time(manifest) and COPIED not in manifest.accepted and last >= read_id_time(manifest.id)


def read_record_time(backup_id: str, record: BackupRecord) -> BackupTime:
    """Return the time of a backup without a manifest, using the event log and the last file's time from the ID."""
    if taken := t.cast(Described, record).get("taken"):
        return BackupTime(*taken)
    return _compute_backup_time(
        written=read_file_times([("", read_id_time(backup_id))], record.get("clock_skew")),
        started=record.get("snapshot_started"),
        is_exact=record.get("snapshot_source") != "attested",
        published=record.get("recorded_at"),
    )


def read_file_times(files: t.Sequence[tuple[str, float]], clock_skew: int | None) -> BackupTime | None:
    """Return when a backup's first and last data files were written, or None if its source does not report times.

    :param files: each data file's path and modification time
    :param clock_skew: how far the source's clock is ahead, in seconds
    """
    period = find_writing_period((path for path, _mtime in files), (mtime for _path, mtime in files))
    return _correct_clock(period, clock_skew)


def read_stored_file_times(manifest: Manifest) -> BackupTime | None:
    """Like :func:`read_file_times`, for a stored backup."""
    return _correct_clock(manifest.files.period, manifest.source.get("clock_skew"))


def _correct_clock(period: tuple[float, float] | None, clock_skew: int | None) -> BackupTime | None:
    if period is None:
        return None
    first, last = period
    return BackupTime(first - (clock_skew or 0), last - (clock_skew or 0))


def _compute_backup_time(
    written: BackupTime | None,
    started: str | None,
    is_exact: bool,
    published: str | None,
) -> BackupTime:
    """Derive a backup's time from its recorded facts. The result is never later than its arrival in the store.

    :param started: the snapshot start time. Unless ``is_exact`` is true, the snapshot may have started later.
    """
    arrived = parse_utc_time(published) if published else math.inf
    earliest, latest = written or BackupTime.at(arrived)
    if started:
        earliest = parse_utc_time(started)
        latest = earliest if is_exact else max(earliest, latest)
    return BackupTime(min(earliest, arrived), min(latest, arrived))


# -- which backup is newer? --------------------------------------------------------------------------------------------


class BackupArrival(t.NamedTuple):
    """The facts that determine a backup's position in the age order."""

    number: int  # the number in its ID
    taken: BackupTime | None
    was_requested: bool = False  # a run started the backup and saw it arrive
    published: str = ""
    events_before: int = 0  # the length of the event log when it was published


class BackupPosition(t.NamedTuple):
    """A key that sorts backups from old to new."""

    era: int  # how many times the store's clock was set back before it arrived
    time: float
    number: int


def read_arrival(backup: Described) -> BackupArrival:
    return BackupArrival(
        number=int(backup["sequence"]),
        taken=read_result_time(backup),
        was_requested=backup.get("snapshot_source") == "observed",
        published=str(backup.get("published_at") or ""),
        events_before=int((backup.get("ledger") or {}).get("sequence") or 0),
    )


def compute_backup_positions(arrivals: t.Iterable[BackupArrival]) -> dict[int, BackupPosition]:
    """Return each backup's position, keyed by sequence number. The order is by latest possible time, then arrival.

    Arrival order also applies where times are unreliable. A requested backup is newer than every backup already in the
    store, and times from before and after the store's clock was set back cannot be compared.
    """
    found = {}
    era = 0
    newest = -math.inf
    previous = None
    for arrival in sorted(arrivals, key=lambda arrival: arrival.number):
        if previous and _clock_went_back(previous, arrival):
            era += 1
            newest = -math.inf
        time = arrival.taken.latest if arrival.taken else newest
        newest = max(newest, time)
        found[arrival.number] = BackupPosition(era, newest if arrival.was_requested else time, arrival.number)
        previous = arrival if arrival.published else previous
    return found


def _clock_went_back(previous: BackupArrival, following: BackupArrival) -> bool:
    """Return whether a backup was published after another but has an earlier publication time."""
    # An interrupted transfer keeps its number, and may finish after backups with higher numbers.
    was_published_later = following.events_before >= previous.events_before
    if not (previous.published and following.published and was_published_later):
        return False
    # Times in UTC sort as text, down to the second, and parsing thousands of them is slow.
    if following.published >= previous.published:
        return False
    return parse_utc_time(following.published) < parse_utc_time(previous.published) - MAX_SKEW
