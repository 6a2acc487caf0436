# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Converts unshipped deliveries into the backups of a :class:`Site`. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.output.playbook_commands import build_command
from ....module_utils._base.parsers.entered_times import parse_zoned_time
from ....module_utils._base.problems import Problem, Way
from ....module_utils._base.reasons import read_failure_reasons
from ....module_utils._cluster.event_log import EventLog
from ....module_utils._store.backups import backup_time
from ....module_utils._store.backups.stored_backups import describe_suspicion, list_member_machines
from ..site import NO_TARGETS, Backup
from .host_reports import Result
from .node_identities import NodeIdentities

#: Codes that ``backup_ship`` reports even though it can read the delivery host
_NO_PROBLEM = ("SOURCE_EMPTY", "GROWING", "SHARED_DIRECTORY", "SUSPECT")


def read_unshipped_backups(result: Result, log: EventLog, known: NodeIdentities) -> tuple[Backup, ...] | None:
    """Return the unshipped deliveries, or None if none are known and no delivery host is responding.

    If a delivery arrived after a run started a backup, it counts as sealed for the members that the run recorded.

    :param result: the result of ``backup_ship`` in check mode, which also fails if nothing has been delivered yet
    """
    listing = result.get("details") or result
    left = [_read_unshipped_delivery(entry) for entry in listing.get("waiting") or ()]
    if not listing.get("at_sources") and not left:
        # If the store cannot tell which cluster made the backups, the host must have responded.
        return () if result.get("error_code") == "SHARED_DIRECTORY" else None
    started = log.last_backup_start
    since = parse_zoned_time(str(started.get("snapshot_started") or ""))
    machines = list_member_machines(started.get("members") or (), known, f"{since:%Y-%m-%dT%H:%M:%SZ}" if since else "")
    members = frozenset(known.seal_target(node, machine) for node, machine in machines.items())
    found = []
    for entry in listing.get("backups") or ():
        if entry["already"]:
            continue
        taken = backup_time.read_result_time(entry)
        came_after = bool(since and taken and not taken.may_be_before(since.timestamp()))
        delivery = Backup(
            number=0,
            cluster=str(entry["fingerprint"]),
            sealed_for=members if came_after else NO_TARGETS,
            size=int(entry["bytes"]),
            taken=taken,
            suspect=describe_suspicion(entry),
        )
        found.append(delivery)
    return (*found, *left)


def _read_unshipped_delivery(entry: Result) -> Backup:
    """Return a delivery that shipping refuses, or that was seen at a source that is now unreachable."""
    return Backup(
        number=0,
        cluster=str(entry["fingerprint"]),
        size=int(entry["bytes"]),
        taken=backup_time.read_result_time(entry),
        suspect="it was seen at its source but could not be shipped",
        can_be_fetched=bool(entry["can_be_fetched"]),
    )


def read_delivery_problems(result: Result) -> tuple[Problem, ...]:
    """Return the reasons why the store cannot read the delivery host.

    The absence of a finished backup is not an error.
    """
    if not result.get("failed"):
        return ()
    ship = Way("ship the backups", build_command("ship_backups"))
    reasons = read_failure_reasons(result, "STORE_NOT_READY", ship, prefix="the store says: ")
    return tuple(reason for reason in reasons if reason.code not in _NO_PROBLEM)


def index_backup_digests(catalogue: t.Iterable[Result]) -> dict[str, str]:
    """Return the checksum of each published backup, keyed by ID. A backup that was fetched twice has two IDs."""
    return {str(entry["id"]): str(entry["digest"]) for entry in catalogue if entry["published"]}
