# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Records that a person has cleared a suspect backup."""

from __future__ import annotations

from ..._base.errors import Refused
from ..._base.output.playbook_commands import YOUR_NAME, is_name_placeholder
from ..store import ClusterStore
from .backup_status import BackupEntry
from .suspects import is_cleared_with


def clear_suspect_backup(store: ClusterStore, backup_id: str, who: str, why: str, write: bool) -> list[str]:
    """Clear a backup, and all that are like it. Returns the IDs of those that were suspect."""
    if is_name_placeholder(who):
        raise Refused(
            f"who is {who}, which is no person.", "NAME_IS_PLACEHOLDER", f"Replace {YOUR_NAME} with your name."
        )
    store.require_manifest(backup_id)
    named = store.entry(backup_id)
    entries = store.entries()
    if not named.suspect:
        return []
    newest = max(entry.id for entry in entries if entry.manifest)
    store.ledger.append_all("", [("cleared", backup_id, {"by": who, "why": why, "up_to": newest})], write)
    return [entry.id for entry in entries if entry.suspect and (entry.id == backup_id or _is_like(entry, named))]


def _is_like(entry: BackupEntry, named: BackupEntry) -> bool:
    return bool(named.record.get("suspect")) and is_cleared_with(entry.record, named.record, entry.id < named.id)
