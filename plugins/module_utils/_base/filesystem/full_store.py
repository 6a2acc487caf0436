# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines when a backup store counts as full, and how to make room. No side effects."""

from __future__ import annotations

from ..output.playbook_commands import build_command
from ..problems import Way

#: The code of the refusal. As an override, it lets pruning delete good backups.
STORE_FULL = "STORE_FULL"
#: A disk with fewer free bytes counts as full.
LEAST_FREE = 1 << 20
#: The reason why such a disk is not writable
DISK_IS_FULL = "its disk is full"


def advise_freeing_space(**variables: str) -> list[Way]:
    """Return the fix for a store that has no room for the next backup. ``variables`` select the store."""
    prune = build_command("prune_backups", **variables, dsm_accept=STORE_FULL)
    return [
        Way("Enlarge the file system or remove other files from it."),
        Way("If you cannot, list the backups that pruning would delete to make room", prune._replace(check=True)),
        Way("To make room for one backup, deleting the oldest good backups if necessary", prune, is_override=True),
    ]
