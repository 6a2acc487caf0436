# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explains why no new backup is reaching the backup store, and how to fix that. No side effects."""

from __future__ import annotations

import typing as t

from ..._base.output.playbook_commands import CHECK_BACKUP_JOB, format_command
from ..facts.missing_backups import BackupCause, BackupObstacle
from .remedies import Remedy, RemedyAction

_SHIP = format_command("ship_backups")


class BackupExplanation(t.NamedTuple):
    """A cause and its fix, both written as complete sentences."""

    message: str
    remedy: str


_FIXED_EXPLANATIONS = {
    BackupCause.STORE_UNAVAILABLE: BackupExplanation(
        "The backup store is unreachable or cannot be written.", f"Repair the backup store, then ship backups: {_SHIP}"
    ),
    BackupCause.PRODUCTION_DOWN: BackupExplanation(
        "Production is not operational, so it cannot make backups.",
        f"Check the cluster's status: {format_command('cluster_status')}",
    ),
    BackupCause.NOT_CONFIGURED: BackupExplanation(
        "Production is not running with any backup settings.",
        f"Configure its backups: {format_command('configure_backup')}",
    ),
    BackupCause.DELIVERY_UNUSABLE: BackupExplanation(
        "DSM has delivered a backup that is broken or cannot be fetched.", f"Run the shipment to see why: {_SHIP}"
    ),
    BackupCause.NOT_CHECKED: BackupExplanation(
        "This run has not read the delivery directory, which may hold newer backups.", f"Ship backups: {_SHIP}"
    ),
    BackupCause.NOT_DELIVERED: BackupExplanation("DSM has not delivered a new backup.", CHECK_BACKUP_JOB),
}


def explain_backup_obstacle(obstacle: BackupObstacle) -> BackupExplanation:
    if obstacle.cause is BackupCause.NOT_SHIPPED:
        count = len(obstacle.waiting)
        delivered = "1 backup that has" if count == 1 else f"{count} backups that have"
        return BackupExplanation(
            f"DSM has delivered {delivered} not been shipped to the backup store.",
            f"Check that the scheduled shipping job is running. Ship the waiting backups now: {_SHIP}",
        )
    if obstacle.cause is BackupCause.NOT_ENABLED:
        return BackupExplanation(
            f"The failover to {obstacle.host} has not finished enabling backups.",
            f"Finish the failover: {Remedy(RemedyAction.OPEN, obstacle.host).text}",
        )
    if obstacle.problem:
        remedy = obstacle.problem.remedy
        return BackupExplanation(
            f"Backups cannot be shipped ({obstacle.problem.code}): {obstacle.problem.message.rstrip('.')}.",
            remedy[:1].upper() + remedy[1:],
        )
    return _FIXED_EXPLANATIONS[obstacle.cause]
