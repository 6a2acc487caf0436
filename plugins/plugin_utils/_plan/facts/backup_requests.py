# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Parses and validates the backup requests and times that an operator enters. No side effects."""

from __future__ import annotations

import datetime
import re
import typing as t

from ....module_utils._base.errors import Refused, refuse_unless_accepted
from ....module_utils._base.output.playbook_commands import build_command, build_rerun
from ....module_utils._base.parsers.entered_times import TIME_FORM, parse_zoned_time
from ....module_utils._base.problems import Problem, Problems, Way
from ....module_utils._store.backups.manifest import BACKUP_ID
from ..facts.lost_backups import describe_lost_backup, list_ways_to_put_back
from ..observe.host_reports import Result
from ..observe.observed_backups import index_backup_digests
from ..plan_types import NEWEST, BackupChoice
from ..site import Backup, Site

_BEFORE = re.compile(r"^before\s*:\s*(.*)$", re.IGNORECASE | re.DOTALL)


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
    choose = Way("specify 'latest', or another backup. To list the stored backups", build_command("list_backups"))
    if lost := next((backup for backup in site.lost_backups if backup.name == name), None):
        ways = [*list_ways_to_put_back(lost), choose._replace(text=f"otherwise, {choose.text}")]
        raise Refused(f"{describe_lost_backup(lost)}.", "BACKUP_UNKNOWN", ways)
    raise Refused(f"Backup {name} is not in the backup store.", "BACKUP_UNKNOWN", choose)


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


def _parse_before_time(wanted: str) -> datetime.datetime | None:
    before = _BEFORE.match(wanted.strip())
    return parse_zoned_time(before.group(1)) if before else None
