# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Determines whether the keys on a node also exist elsewhere. No side effects.

If there is any doubt, the node's data is treated as the last copy.
"""

from __future__ import annotations

import re
import typing as t

from ..plan_types import Goal
from ..site import UNACCEPTED, Backup, Cluster, Site, Stage
from .client_facts import explain_client_reach

#: Patterns for the names in a node's staging directory
_ANY_BACKUP = r"\d{8}-\d{8}T\d{6}Z"
_UNFINISHED = rf"\.{_ANY_BACKUP}"


def find_last_backup(goal: Goal, cluster: Cluster, site: Site) -> str:
    """Return the ID of the final backup that this run took of a cluster, or "".

    A final backup from an earlier run does not count, because keys may have been created since.
    """
    tries = [step for step in goal.last_backups if step.cluster == cluster.name]
    for backup in reversed(_list_good_backups(site)):
        is_of_this_run = any(backup.number > step.after_backup for step in tries)
        if backup.is_last and backup.cluster == cluster.name and is_of_this_run:
            return backup.name
    return ""


def has_nothing_new(cluster: Cluster, site: Site) -> bool:
    """Return whether a cluster has no unique data: no client can have reached it, and its source still exists."""
    if cluster.stage not in UNACCEPTED or explain_client_reach(cluster, site):
        return False
    if cluster.stage is Stage.REHEARSAL or not cluster.content:
        return True
    return any(backup.content == cluster.content for backup in _list_good_backups(site))


def is_copy_spare(last_backup: str, site: Site) -> bool:
    """Return whether an expired database copy may be deleted.

    Production must be operational. If the wiped cluster had a final backup, that backup must still be in the store.
    """
    return site.production_with_quorum() is not None and (not last_backup or _is_stored(last_backup, site))


def match_spare_backups(staged: t.Mapping[str, t.Any], wiped: Cluster | None, site: Site) -> list[str]:
    """Return regular expressions for the names of the staged backups that a wipe may delete.

    :param staged: the note about the backup most recently copied to the host, or an empty mapping
    """
    production = site.production_with_quorum()
    survivor = production.name if production and production != wiped else None
    if staged and staged["cluster"] != survivor and not _is_stored(staged["copy"]["id"], site):
        return [_UNFINISHED]
    if survivor:
        return [_UNFINISHED, _ANY_BACKUP]
    return [_UNFINISHED, re.escape(staged["copy"]["id"])] if staged else [_UNFINISHED]


def _list_good_backups(site: Site) -> list[Backup]:
    stored = site.store.backups if site.store else ()
    return [backup for backup in stored if backup.verified and not backup.suspect]


def _is_stored(name: str, site: Site) -> bool:
    return any(backup.name == name for backup in _list_good_backups(site))
