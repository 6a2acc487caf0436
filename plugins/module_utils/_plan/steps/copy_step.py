# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The copy of a backup to its host. People see it as a step, but no goal asks for it and no rule refuses it. Pure."""

from __future__ import annotations

import typing as t

from ..plan_types import Step
from ..site import Site
from .host_steps import ISOLATE
from .recovery_steps import RESTORE


class BackupCopyStep(t.NamedTuple):
    """The copy that a restore needs."""

    restore: Step
    #: the index of the step that it precedes
    before: int

    @property
    def summary(self) -> str:
        return f"copy the backup to {self.restore.host}"


def find_backup_copy_step(steps: t.Sequence[Step], site: Site) -> BackupCopyStep | None:
    """Return the copy among these steps. It precedes the isolation, because the store may not reach the host then."""
    restore = next((step for step in steps if step.kind is RESTORE), None)
    backup = site.find_numbered_backup(restore.backup) if restore else None
    if not restore or not backup or backup.staged_on:
        return None
    return BackupCopyStep(restore, next(index for index, step in enumerate(steps) if step.kind in (ISOLATE, RESTORE)))
