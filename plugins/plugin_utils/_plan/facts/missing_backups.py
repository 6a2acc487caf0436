# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds the reason why no new backup of production is reaching the backup store. No side effects.

Readiness, the status and shipping all report this reason. DSM's backup job is blamed only if the run has read the
delivery directory and has observed no other explanation.
"""

from __future__ import annotations

import enum
import typing as t

from ....module_utils._base.problems import Problem
from ..site import RECOVERY, Backup, Cluster, Site
from .site_facts import is_production_silent, production_works


class BackupCause(enum.Enum):
    """The reasons for missing backups, in the order in which they are checked."""

    STORE_UNAVAILABLE = "store unavailable"  # the backup store is unreachable or cannot be written
    NOT_SHIPPED = "not shipped"  # DSM has delivered a backup that the store has not pulled
    PRODUCTION_DOWN = "production down"
    NOT_ENABLED = "not enabled"  # the failover has not enabled backups on the restored cluster
    NOT_CONFIGURED = "not configured"  # config.yaml has no backup settings, or they have not been applied
    SOURCE_UNREADABLE = "source unreadable"  # the store has tried to read the delivery directory and failed
    DELIVERY_UNUSABLE = "delivery unusable"  # a delivered backup is broken or cannot be fetched
    NOT_CHECKED = "not checked"  # the run has not listed the delivery directory
    NOT_DELIVERED = "not delivered"  # the delivery directory is readable and holds no new backup


class BackupObstacle(t.NamedTuple):
    """The cause of missing backups, with the details needed to report it."""

    cause: BackupCause
    #: The DR node on which backups have yet to be enabled
    host: str = ""
    #: The delivered backups that are missing from the store
    waiting: tuple[Backup, ...] = ()
    #: Whether all of them were shipped before, but the stored copies are damaged or lost
    were_shipped: bool = False
    #: Why the delivery directory cannot be read
    problem: Problem | None = None


def find_backup_obstacle(site: Site) -> BackupObstacle:
    """Return the observed explanation for missing backups. The caller decides whether any are missing.

    Several causes can apply at once. The first in the order of :class:`BackupCause` is returned, so a delivery that can
    still be shipped is reported even while production is down, and DSM's backup job is blamed last.
    """
    if not site.can_record:
        return BackupObstacle(BackupCause.STORE_UNAVAILABLE)

    waiting = _list_waiting_deliveries(site)
    shippable = tuple(backup for backup in waiting if backup.can_be_fetched)
    if shippable and not site.delivery_problems:
        were_shipped = all(_has_unusable_copy(delivery, site) for delivery in shippable)
        return BackupObstacle(BackupCause.NOT_SHIPPED, waiting=shippable, were_shipped=were_shipped)

    production = site.production_cluster()
    was_queried = production is not None or is_production_silent(site)
    if was_queried and not production_works(site):
        return BackupObstacle(BackupCause.PRODUCTION_DOWN)
    if production and _awaits_backup_settings(production, site):
        hosts = site.hosts_with(production.name)
        return BackupObstacle(BackupCause.NOT_ENABLED, host=production.restored_on or hosts[0])
    if production and production.backup_config_problem:
        return BackupObstacle(BackupCause.NOT_CONFIGURED)

    if site.delivery_problems:
        return BackupObstacle(BackupCause.SOURCE_UNREADABLE, problem=site.delivery_problems[0])
    if waiting:
        return BackupObstacle(BackupCause.DELIVERY_UNUSABLE, waiting=waiting)
    if site.unshipped is None and not site.has_no_delivery:
        return BackupObstacle(BackupCause.NOT_CHECKED)
    return BackupObstacle(BackupCause.NOT_DELIVERED)


def _list_waiting_deliveries(site: Site) -> tuple[Backup, ...]:
    """Return production's unshipped deliveries. Deliveries from other clusters are ignored."""
    production = site.production().cluster
    return tuple(backup for backup in site.unshipped or () if backup.cluster == production)


def _has_unusable_copy(delivery: Backup, site: Site) -> bool:
    """Return whether a damaged or lost backup has the same time as a delivery, whose checksum is not known yet."""
    unusable = (*site.lost_backups, *(backup for backup in site.backups if backup.is_damaged))
    times = [backup.taken.latest for backup in unusable if backup.taken]
    return delivery.taken is not None and delivery.taken.latest in times


def _awaits_backup_settings(production: Cluster, site: Site) -> bool:
    """Return whether production is a restored cluster that has never delivered a backup to the store."""
    has_stored_backup = any(backup.cluster == production.name for backup in site.backups)
    return production.purpose == RECOVERY and not production.makes_backups and not has_stored_backup
