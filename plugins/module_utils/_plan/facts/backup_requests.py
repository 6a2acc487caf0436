# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Parses and checks what people enter: the backup that they request, their own names, and times. Pure."""

from __future__ import annotations

import datetime
import re
import typing as t

from ..._base.errors import Refused, refuse_unless_accepted
from ..._base.reasons import Reason, Reasons
from ..._store.backups.manifest import BACKUP_ID
from ..observe.host_reports import Result
from ..site import Backup, Site

_BEFORE = re.compile(r"^before\s*:\s*(.*)$", re.IGNORECASE | re.DOTALL)
_TIME = re.compile(r"^(\d{4}-\d\d-\d\d)[Tt ](\d\d:\d\d)(:\d\d(?:\.\d+)?)?\s*([Zz]|[+-]\d\d:?\d\d)$")
#: How to write a time. An example would be valid, and select the wrong backups if somebody pasted it.
TIME_FORM = "YYYY-MM-DDTHH:MM:SSZ"


class BackupChoice(t.NamedTuple):
    """Which backups may be restored. By default, any."""

    too_late: frozenset[int] = frozenset()  # backups that may have corrupted data
    before_time: str = ""  # the last good time in UTC, as people gave it
    content: str = ""  # of the backup that people named, or its ID if the store lacks it
    tried: frozenset[int] = frozenset()  # backups that this run has begun to restore
    #: False for a role option in the inventory, which later runs must not present as the decision of an operator
    is_recorded: bool = True

    @property
    def is_given(self) -> bool:
        """Whether people asked for anything but the newest backup."""
        return bool(self.too_late or self.before_time or self.content)

    def allows(self, backup: Backup) -> bool:
        """Return whether a backup is what people asked for."""
        if self.content:
            return backup.content == self.content
        # A last backup that the plan has yet to take has no ID, and will be later than the requested time.
        is_only_planned = backup.is_last and not backup.name
        if self.before_time and is_only_planned:
            return False
        return backup.number not in self.too_late


NEWEST = BackupChoice()


def parse_backup_choice(wanted: str, catalogue: t.Iterable[Result], site: Site) -> BackupChoice:
    """Return which backups people want.

    :param wanted: ``latest``, the ID of a backup, or ``before:`` and a time
    :param catalogue: ``backups`` as ``backup_info`` returns them
    :raises Refused: the request is not understood, or neither the store nor a recovery has such a backup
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
        "Specify latest, or a backup that the backup_info module lists.",
    )


def _asks_for_latest(wanted: str) -> bool:
    return wanted.strip().lower() in ("", "latest")


def _select_backups_since(moment: float, oldest_first: t.Sequence[Backup]) -> frozenset[int]:
    """Return the numbers of the first backup that may contain writes from ``moment`` on, and of all later backups."""
    for position, backup in enumerate(oldest_first):
        is_too_late = backup.taken is not None and not backup.taken.is_before(moment)
        if is_too_late:
            # Later backups are excluded by their position, because their times may be missing or wrong.
            return frozenset(later.number for later in oldest_first[position:])
    return frozenset()


def index_backup_digests(catalogue: t.Iterable[Result]) -> dict[str, str]:
    """Return the content of each published backup by its ID. One that was fetched again has two IDs."""
    return {str(entry["id"]): str(entry["digest"]) for entry in catalogue if entry["published"]}


def describe_requested_time(wanted: str) -> list[str]:
    """Return a sentence that says which time was understood, because people write it in many ways."""
    moment = _parse_before_time(wanted)
    return [f"Backups from before {moment:%Y-%m-%dT%H:%M:%SZ} were requested."] if moment else []


def asks_for_older_backup(wanted: str) -> bool:
    """Return whether a text has the form of a request for anything but the newest backup."""
    return bool(_BEFORE.match(wanted.strip()) or BACKUP_ID.match(wanted.strip()))


def check_backup_request(wanted: str) -> list[Reason]:
    """Return why a request is neither ``latest``, nor the ID of a backup, nor ``before:`` and a time."""
    before = _BEFORE.match(wanted.strip())
    if before and not parse_zoned_time(before.group(1)):
        return Reasons.of(
            "BACKUP_TIME_INVALID",
            f"'{before.group(1).strip()}' is not a valid time with a time zone, so the run cannot tell which backups "
            "are older",
            f"specify the time in UTC, ending in Z: -e dsm_backup_id=before:{TIME_FORM}",
        )
    if _asks_for_latest(wanted) or asks_for_older_backup(wanted):
        return []
    return Reasons.of(
        "BACKUP_ID_INVALID",
        f"dsm_backup_id has an invalid value: '{wanted.strip()}'",
        "specify latest, a backup ID from list_backups, or before: followed by a time in UTC",
    )


def check_rotation_time(rotated_at: str) -> list[Reason]:
    """Return why the time of the last rotation of the master key cannot be used."""
    if not rotated_at or parse_zoned_time(rotated_at) is not None:
        return []
    return Reasons.of(
        "ROTATION_TIME_INVALID",
        f"dsm_master_key_rotated_at is '{rotated_at}', which is not a valid time with a time zone",
        f"specify the time in UTC, ending in Z: {TIME_FORM}",
    )


def parse_zoned_time(text: str) -> datetime.datetime | None:
    """Convert a time with ``Z`` or an offset to UTC; None for anything else, because the time zone would be a guess."""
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
