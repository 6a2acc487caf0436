# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Parses and validates the backup requests and times that an operator enters. No side effects."""

from __future__ import annotations

import datetime
import re
import typing as t

from ..._base.errors import Refused, refuse_unless_accepted
from ..._base.output.playbook_commands import build_rerun
from ..._base.problems import Problem, Problems, Way
from ..._store.backups.manifest import BACKUP_ID
from ..observe.host_reports import Result
from ..site import Backup, Site

_BEFORE = re.compile(r"^before\s*:\s*(.*)$", re.IGNORECASE | re.DOTALL)
_TIME = re.compile(r"^(\d{4}-\d\d-\d\d)[Tt ](\d\d:\d\d)(:\d\d(?:\.\d+)?)?\s*([Zz]|[+-]\d\d:?\d\d)$")
#: The time format shown in messages. A real example, if pasted, would be valid and select the wrong backups.
TIME_FORM = "YYYY-MM-DDTHH:MM:SSZ"


class BackupChoice(t.NamedTuple):
    """The backups that a run may restore. By default, all backups are allowed."""

    too_late: frozenset[int] = frozenset()  # backups that may contain corrupt data
    before_time: str = ""  # the last good time that the operator specified, in UTC
    content: str = ""  # the checksum of the backup chosen by ID, or that ID if it is not in the store
    tried: frozenset[int] = frozenset()  # backups that this run has tried, or knows to have failed

    @property
    def is_given(self) -> bool:
        """Whether the operator requested anything other than the newest backup."""
        return bool(self.too_late or self.before_time or self.content)

    def allows(self, backup: Backup) -> bool:
        """Return whether a backup matches the operator's request."""
        if self.content:
            return backup.content == self.content
        # A final backup that the plan has yet to take has no ID, and will be later than the requested time.
        is_only_planned = backup.is_last and not backup.name
        if self.before_time and is_only_planned:
            return False
        return backup.number not in self.too_late


NEWEST = BackupChoice()


def parse_backup_choice(wanted: str, catalogue: t.Iterable[Result], site: Site) -> BackupChoice:
    """Return the backup choice that a request describes.

    :param wanted: ``latest``, a backup ID, or ``before:`` followed by a time
    :param catalogue: the ``backups`` result of ``backup_info``
    :raises Refused: the request is invalid, or the backup is neither in the store nor in a restored cluster
    """
    refuse_unless_accepted(check_backup_request(wanted), (), "Nothing was planned.")
    name = wanted.strip()
    if moment := _parse_before_time(wanted):
        too_late = _select_backups_since(moment.timestamp(), site.backups)
        return BackupChoice(too_late=too_late, before_time=f"{moment:%Y-%m-%dT%H:%M:%SZ}")
    if _asks_for_latest(name):
        return NEWEST
    if content := index_backup_digests(catalogue).get(name):
        return BackupChoice(content=content)
    if site.store is None:
        # The ID cannot be checked. The plan will report that the store is unreachable.
        return BackupChoice(content=name)
    is_already_restored = any(cluster.content == name for cluster in site.clusters.values())
    if is_already_restored:
        return BackupChoice(content=name)
    raise Refused(
        f"Backup {name} is not in the backup store.",
        "BACKUP_UNKNOWN",
        "Specify 'latest', or a backup that the backup_info module lists.",
    )


def _asks_for_latest(wanted: str) -> bool:
    return wanted.strip().lower() in ("", "latest")


def _select_backups_since(moment: float, oldest_first: t.Sequence[Backup]) -> frozenset[int]:
    """Return the numbers of all backups that may contain writes made at or after ``moment``.

    Every backup that follows the first such backup is included.
    """
    for position, backup in enumerate(oldest_first):
        is_too_late = backup.taken is not None and not backup.taken.is_before(moment)
        if is_too_late:
            # Later backups are excluded by their position, because their times may be missing or wrong.
            return frozenset(later.number for later in oldest_first[position:])
    return frozenset()


def index_backup_digests(catalogue: t.Iterable[Result]) -> dict[str, str]:
    """Return the checksum of each published backup, keyed by ID. A backup that was fetched twice has two IDs."""
    return {str(entry["id"]): str(entry["digest"]) for entry in catalogue if entry["published"]}


def describe_requested_time(wanted: str) -> list[str]:
    """Return a note that repeats the requested time in UTC, so that the operator can check how it was read."""
    moment = _parse_before_time(wanted)
    return [f"Backups from before {moment:%Y-%m-%dT%H:%M:%SZ} were requested."] if moment else []


def asks_for_older_backup(wanted: str) -> bool:
    """Return whether a request has the form of a backup ID or a ``before:`` time."""
    return bool(_BEFORE.match(wanted.strip()) or BACKUP_ID.match(wanted.strip()))


def check_backup_request(wanted: str) -> list[Problem]:
    """Return the reasons to refuse a request that is not ``latest``, a backup ID or a valid ``before:`` time."""
    before = _BEFORE.match(wanted.strip())
    if before and not parse_zoned_time(before.group(1)):
        return Problems.of(
            "BACKUP_TIME_INVALID",
            f"'{before.group(1).strip()}' is not a valid time with a time zone, so the run cannot tell which backups "
            "are older",
            Way("specify the time in UTC, ending in Z", build_rerun(dsm_backup_id=f"before:{TIME_FORM}")),
        )
    if _asks_for_latest(wanted) or asks_for_older_backup(wanted):
        return []
    return Problems.of(
        "BACKUP_ID_INVALID",
        f"dsm_backup_id has an invalid value: '{wanted.strip()}'",
        "specify 'latest', a backup ID from list_backups, or 'before:' followed by a time in UTC",
    )


def check_rotation_time(rotated_at: str) -> list[Problem]:
    """Return the reasons to refuse an invalid ``dsm_master_key_rotated_at``."""
    if not rotated_at or parse_zoned_time(rotated_at) is not None:
        return []
    return Problems.of(
        "ROTATION_TIME_INVALID",
        f"dsm_master_key_rotated_at is '{rotated_at}', which is not a valid time with a time zone",
        f"specify the time in UTC, ending in Z: {TIME_FORM}",
    )


def parse_zoned_time(text: str) -> datetime.datetime | None:
    """Convert a time with ``Z`` or an offset to UTC. Return None for anything else, rather than assume a time zone."""
    match = _TIME.match(text.strip())
    if match is None:
        return None
    day, minute, seconds, zone = match.groups()
    # Before Python 3.11, fromisoformat() accepts neither "Z" nor an offset without a colon.
    offset = "+00:00" if zone in "Zz" else f"{zone[:3]}:{zone[-2:]}"
    whole_seconds = (seconds or ":00")[:3]
    try:
        moment = datetime.datetime.fromisoformat(f"{day}T{minute}{whole_seconds}{offset}")
        return moment.astimezone(datetime.timezone.utc)
    except (ValueError, OverflowError):
        return None


def _parse_before_time(wanted: str) -> datetime.datetime | None:
    before = _BEFORE.match(wanted.strip())
    return parse_zoned_time(before.group(1)) if before else None
