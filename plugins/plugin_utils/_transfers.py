# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""What a callback can say about a transfer. A module returns nothing before it has ended, so that is only the size."""

from __future__ import annotations

import typing as t

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._report.formatting import size
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.brief import unpacked

SHIP = "kmsops.fortanix_dsm.backup_ship"
#: The modules that write their progress to the system log
_TRANSFERRING = (SHIP, "kmsops.fortanix_dsm.backup_replicate")


class Transfers:
    """The sizes that the results of a run have named so far."""

    def __init__(self) -> None:
        #: the last list of the backups in the store
        self._listed: t.Mapping[str, t.Any] = {}
        #: ID of the backup that the last plan restores
        self._restored = ""
        #: bytes that wait on the delivery hosts
        self._waiting = 0

    def note(self, action: str, found: t.Mapping[str, t.Any]) -> None:
        """Note the result of a task."""
        if action == "kmsops.fortanix_dsm.backup_info":
            self._listed = found
        elif action == "kmsops.fortanix_dsm.plan":
            self._restored = found.get("restores", {}).get("backup", {}).get("id", "")
        elif action == SHIP:
            new = [one for one in found.get("backups") or () if not one.get("already") and not one.get("published")]
            self._waiting = sum(one.get("bytes") or 0 for one in new)

    def describe(self, task: t.Any) -> str:
        """Return what to add to the name of a task: nothing, unless it transfers backups."""
        if task.action not in _TRANSFERRING or task.check_mode:
            return ""
        tag = task.action.rpartition(".")[2].replace("_", "-")
        count = self._bytes_to_restore() if "push" in task.args else self._waiting
        amount = f" ({size(count)})" if count and task.action == SHIP else ""
        return f"{amount}. Its progress, on the store: journalctl -f -t kmsops-{tag}"

    def _bytes_to_restore(self) -> int:
        backups = unpacked(self._listed).get("backups") or ()
        return next((int(one["bytes"]) for one in backups if one["id"] == self._restored), 0)
