# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Describes a running rehearsal from its record in the backup store. No side effects."""

from __future__ import annotations

import typing as t


class RunningRehearsal(t.NamedTuple):
    """A rehearsal that has not ended and whose current step is not overdue."""

    record: str  # its ID
    step: str  # the step's name in the record; empty before the first step
    due: str  # when that step is overdue (UTC)
    spares: t.Sequence[str] = ()  # the nodes that join its cluster

    def fits_node(self, *, is_empty: bool, has_rehearsal: bool) -> bool:
        """Return whether the node's state matches the record. If not, the record was left by a run that has ended."""
        needs_cluster = self.step in ("restore", "start", "prove", "compare", "check", "expand")
        return has_rehearsal or (is_empty and not needs_cluster)
