# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the Data loss field of a failover's summary. No side effects.

These functions only report. Whether a loss needs the operator's confirmation is decided in :mod:`client_gate`.
"""

from __future__ import annotations

import math

from ....module_utils._base.output.playbook_commands import format_person
from ....module_utils._store.backups.freshness import format_age
from ..client_gate import list_named_times, list_newer_backups, measure_backup_gap, measure_data_age
from ..facts.disaster_time import find_reported_disaster_time
from ..plan_types import Goal
from ..rules.loss_wording import describe_age, format_gap, may_have_diverged
from ..rules.newer_data import check_data_loss, read_given_up_time
from ..site import Backup, Cluster, Site
from .active_cluster import describe_origin_backup


def describe_lost_writes(recovery: Cluster, site: Site) -> list[str]:
    """Describe the lost writes by naming the restored backup, and the restore point if an operator chose one."""
    sentences = [f"All writes after {describe_origin_backup(recovery, site)}."]
    if recovery.chosen:
        sentences.append(f"An operator chose the restore point {recovery.chosen}.")
    return sentences


def describe_backup_age(goal: Goal, recovery: Cluster, site: Site) -> list[str]:
    """Describe the backup's age at the time of the disaster or the chosen restore point.

    If neither is known, use its current age.
    """
    origin = site.find_origin_backup(recovery)
    site = site._replace(disaster_at=find_reported_disaster_time(origin, site))
    age = measure_data_age(origin, list_named_times(read_given_up_time(goal, recovery, site), site), site)
    if age is None:
        return []
    sentences = [f"The backup {describe_age(origin, age, site)}."]
    # A restore point also discards the writes made after it, which its age does not include.
    is_measured_at_restore_point = age.until is not None and age.until != site.disaster_at
    if is_measured_at_restore_point and (current := measure_data_age(origin, (), site)):
        sentences.append(f"It is now {format_age(current.seconds)} old.")
    return sentences


def describe_newer_backups(recovery: Cluster, site: Site) -> list[str]:
    """Return how far the restored data lags behind the newest known backup."""
    origin = site.find_origin_backup(recovery)
    newer = list_newer_backups(recovery, site)
    if not newer:
        return []

    def measure_gap(backup: Backup) -> float:
        return math.inf if may_have_diverged(origin, backup) else measure_backup_gap(origin, backup)

    newest = max(newer, key=lambda backup: (measure_gap(backup), backup.number))
    name = f" ({newest.name})" if newest.name else ""
    gap = format_gap(measure_gap(newest))
    return [f"Compared with the newest known backup{name}, the restored cluster is missing {gap}."]


def describe_accepted_loss(goal: Goal, recovery: Cluster, site: Site, accepted_by: str) -> str:
    """Return the data loss that this command accepts and who accepted it, or "" if it accepts none."""
    question = check_data_loss(goal, goal.host, recovery, site)
    if not question or not question.is_accepted(goal.accept):
        return ""
    person = format_person(accepted_by)
    who = f"by {person}" if person else "in this command"
    return f"THIS LOSS IS ACCEPTED {who}: {question.message}."
