# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The pseudo-step that copies a backup to the host that will restore it. No side effects.

Operators see it as a step, but goals never request it and rules never refuse it.
"""

from __future__ import annotations

import typing as t

from ..plan_types import Step
from ..site import Site
from .host_steps import ISOLATE
from .recovery_steps import RESTORE


class BackupCopyStep(t.NamedTuple):
    """The backup copy that a restore needs."""

    restore: Step
    #: The index of the step that follows the copy
    before: int

    @property
    def summary(self) -> str:
        return f"copy the backup to {self.restore.host}"


def find_backup_copy_step(steps: t.Sequence[Step], site: Site) -> BackupCopyStep | None:
    """Return the backup copy that these steps need, if any.

    The copy comes before the isolation, because the store may be unable to reach an isolated host.
    """
    restore = next((step for step in steps if step.kind is RESTORE), None)
    backup = site.find_numbered_backup(restore.backup) if restore else None
    if not restore or not backup or backup.staged_on:
        return None
    return BackupCopyStep(restore, next(index for index, step in enumerate(steps) if step.kind in (ISOLATE, RESTORE)))
