# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explains why no new backup is reaching the backup store, and how to fix that. No side effects."""

from __future__ import annotations

from ....module_utils._base.output.playbook_commands import build_command
from ....module_utils._base.problems import Problem, Way
from ..facts.missing_backups import BackupCause, BackupObstacle
from ..rules import remedies

_SHIP = build_command("ship_backups")
CHECK_BACKUP_JOB = remedies.BACK_UP._replace(
    text="Check DSM's backup job, its password and the free space on the delivery host. Then start a backup"
)

_FIXED_EXPLANATIONS = {
    BackupCause.STORE_UNAVAILABLE: (
        "The backup store is unreachable or cannot be written.",
        Way("Repair the backup store, then ship backups", _SHIP),
    ),
    BackupCause.PRODUCTION_DOWN: (
        "Production is not operational, so it cannot make backups.",
        remedies.check_status("Check the cluster's status"),
    ),
    BackupCause.NOT_CONFIGURED: (
        "Production is not running with any backup settings.",
        Way("Configure its backups", build_command("configure_backup")),
    ),
    BackupCause.DELIVERY_UNUSABLE: (
        "DSM has delivered a backup that is broken or cannot be fetched.",
        Way("Run the shipment to see why", _SHIP),
    ),
    BackupCause.NOT_CHECKED: (
        "This run has not read the delivery directory, which may hold newer backups.",
        Way("Ship backups", _SHIP),
    ),
    BackupCause.NOT_DELIVERED: ("DSM has not delivered a new backup.", CHECK_BACKUP_JOB),
}


def explain_backup_obstacle(obstacle: BackupObstacle) -> Problem:
    """Return the cause as a problem without a code. Its message is a complete sentence."""
    if obstacle.were_shipped:
        ship = Way("Check the store's disk. Then ship the backup again", _SHIP)
        return Problem("", "The last delivery was shipped, but the stored copy is damaged or lost.", ship)
    if obstacle.cause is BackupCause.NOT_SHIPPED:
        count = len(obstacle.waiting)
        delivered = "1 backup that has" if count == 1 else f"{count} backups that have"
        ship = Way("Check that the scheduled shipping job is running. Ship the waiting backups now", _SHIP)
        return Problem("", f"DSM has delivered {delivered} not been shipped to the backup store.", ship)
    if obstacle.cause is BackupCause.NOT_ENABLED:
        finish = remedies.open_service(obstacle.host, "Finish the failover")
        return Problem("", f"The failover to {obstacle.host} has not finished enabling backups.", finish)
    if problem := obstacle.problem:
        return Problem("", f"Backups cannot be shipped ({problem.code}): {problem.message.rstrip('.')}.", problem.ways)
    return Problem("", *_FIXED_EXPLANATIONS[obstacle.cause])
