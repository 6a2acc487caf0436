# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Goals for the backup store: shipping, saving a former production cluster and pruning. No side effects."""

from __future__ import annotations

from ..facts.backup_choice import list_backups_newest_first, list_backups_to_keep
from ..facts.goal_facts import has_saved_all_writes
from ..facts.site_facts import is_former_production, store_knows_members
from ..plan_types import Goal, Step
from ..site import Site
from ..steps.store_steps import PRUNE, RECORD_MEMBERS, SHIP, TAKE_LAST_BACKUP, VERIFY


def ship_backups(goal: Goal, site: Site) -> Step | None:
    """Goal: the store has a record of production, holds every delivered backup and has verified them all."""
    if site.store and not store_knows_members(site):
        return Step(RECORD_MEMBERS, cluster=site.production().cluster)
    if not site.store or site.unshipped is None or site.unshipped:
        return Step(SHIP)
    for backup in site.backups:
        if backup.is_unread:
            return Step(VERIFY, backup=backup.number)
    return None


def save_former_production(goal: Goal, site: Site) -> Step | None:
    """Goal: this run has stored a final backup of every reachable former production cluster.

    At least one such cluster must be reachable.
    """
    former = [cluster for cluster in site.clusters.values() if is_former_production(cluster, site)]
    if not former:
        return Step(TAKE_LAST_BACKUP)
    for cluster in former:
        if not has_saved_all_writes(goal, cluster, site):
            return Step(TAKE_LAST_BACKUP, cluster=cluster.name, after_backup=site.last_number)
    return None


def prune_backups(goal: Goal, site: Site) -> Step | None:
    """Goal: the store has no expired backups, apart from any that are still needed or belong to unknown clusters."""
    if not store_knows_members(site):
        return Step(RECORD_MEMBERS, cluster=site.production().cluster)
    kept = list_backups_to_keep(site)
    for backup in kept:
        if backup.is_unread:
            return Step(VERIFY, backup=backup.number)
    for backup in list_backups_newest_first(site):
        if backup.expired and backup not in kept:
            return Step(PRUNE, backup=backup.number)
    return None
