# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The last check before clients get a recovery: compares its data with the newest that is known to exist. Pure.

It checks the choice of the backup, so it imports nothing that takes part in that choice.
"""

from __future__ import annotations

import math
import typing as t

from .._cluster.parsers import versions
from .site import Backup, Cluster, Node, Site, WaivedPeriod


class UnapprovedLoss(t.NamedTuple):
    """What clients would lack, and no choice of a person covers."""

    seconds: float  # infinite if the times do not tell
    restored: Backup
    newest: Backup
    left_to_try: tuple[Backup, ...]


def find_unapproved_loss(recovery: Cluster, node: Node, waiver: WaivedPeriod, site: Site) -> UnapprovedLoss | None:
    """Return the loss that a person has to accept before clients reach a recovery, or None if the gate is open."""
    lost = [backup for backup in list_newer_backups(recovery, site) if not waiver.covers(backup)]
    if not lost:
        return None
    origin = site.find_origin_backup(recovery)
    newest = max(lost, key=lambda backup: (measure_backup_gap(origin, backup), backup.number))
    seconds = measure_backup_gap(origin, newest)
    left_to_try = tuple(backup for backup in lost if _is_left_to_try(backup, node, site))
    if not left_to_try and seconds <= site.target_data_loss:
        return None
    return UnapprovedLoss(seconds, origin, newest, left_to_try)


def list_newer_backups(recovery: Cluster, site: Site) -> list[Backup]:
    """Return all backups and deliveries, in whatever state, that may have data that a recovery lacks."""
    origin = site.find_origin_backup(recovery)
    # The order of the store is that of time, and also holds where its clock has jumped.
    position = {backup.content: index for index, backup in enumerate(site.backups)}
    generation = {accepted.cluster: accepted.generation for accepted in site.accepted()}

    def is_newer(backup: Backup) -> bool:
        if generation.get(backup.cluster, 0) > generation.get(origin.cluster, math.inf):
            return True
        # A recovery goes on making backups if clients have never come, or have gone back.
        if backup.is_divergent and backup.cluster != origin.cluster:
            return True
        if backup.content in position and origin.content in position:
            return position[backup.content] > position[origin.content]
        return not backup.taken or not origin.taken or backup.taken.latest > origin.taken.latest

    def is_its_own(backup: Backup) -> bool:
        # In a shared directory, the store may have taken a delivery of another cluster for one of the recovery.
        can_have_made_it = recovery.makes_backups or backup.is_last
        return backup.cluster == recovery.name and can_have_made_it and not backup.is_in_doubt

    known = (*site.backups, *site.in_other_store, *(site.unshipped or ()), *recovery.passed_over)
    return [backup for backup in known if is_newer(backup) and not is_its_own(backup)]


def measure_backup_gap(older: Backup, newer: Backup) -> float:
    """Return the seconds between two backups. They are infinite if a time is missing, or contradicts their order."""
    if not older.taken or not newer.taken or newer.taken.latest < older.taken.latest:
        return math.inf
    return newer.taken.latest - older.taken.earliest


def _is_left_to_try(backup: Backup, node: Node, site: Site) -> bool:
    """Return whether a backup can still be fetched, or may open on this node or on an empty one."""
    if backup in (site.unshipped or ()):
        return backup.can_be_fetched
    if backup.is_damaged or node.seal_target.is_in(backup.failed_on):
        return False
    empty = [other for other in site.nodes.values() if not other.cluster]
    with_the_key = [other for other in (node, *empty) if other.seal_target.is_in(backup.may_open_on)]
    return any(not versions.releases_differ(backup.release, other.release) for other in with_the_key)
