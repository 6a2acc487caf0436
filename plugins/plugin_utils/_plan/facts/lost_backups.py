# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Describes a backup that the store has lost, and the ways to get it back. No side effects."""

from __future__ import annotations

from ....module_utils._base.output.playbook_commands import build_command, build_rerun
from ....module_utils._base.problems import Way
from ....module_utils._store.backups.rebuilt_manifest import advise_rebuilding_manifest
from ..site import Backup, Site

#: A verification may have marked the backup as damaged. Only another verification clears that.
PUT_BACK_LOST_FILE = Way(
    "if you have a copy of the store, put back the backup's missing or unusable files. Then verify the backup",
    build_command("verify_backups"),
)


def describe_lost_backup(backup: Backup) -> str:
    return f"Backup {backup.name} was stored and never pruned, but {backup.lost_file}"


def list_ways_to_put_back(lost: Backup) -> list[Way]:
    """Return the ways to make a lost backup usable again without fetching it."""
    if not lost.may_be_rebuilt:
        return [PUT_BACK_LOST_FILE]
    return [
        advise_rebuilding_manifest(lost.name),
        PUT_BACK_LOST_FILE._replace(text=f"otherwise, {PUT_BACK_LOST_FILE.text}"),
    ]


def advise_on_lost_backup(lost: Backup, site: Site) -> list[Way]:
    """Return the ways to a lost backup that no responding store or delivery host has."""
    ways = list_ways_to_put_back(lost)
    if site.unread:
        ways.append(Way(f"otherwise, try to start {' or '.join(site.unread)}, which may still have the backup"))
    return [*ways, Way("then rerun the playbook", build_rerun())]
