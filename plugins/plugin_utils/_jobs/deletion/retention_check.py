# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Stops a deletion if a mistake in the settings could delete too many backups."""

from __future__ import annotations

from dataclasses import dataclass

from ....module_utils._base.settings import variables
from ....module_utils._base.settings.declaration import UsedBy
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._settings import retention_variables
from ..._shipping.ship_plan import has_unknown_releases


@dataclass(frozen=True)
class RetentionOptions:
    operation: str = UsedBy.PRUNING.value


def check_retention(task: JobTask, options: RetentionOptions) -> JobResult:
    given = task.read_plain_variables(retention_variables.CHECKED)
    if mistakes := retention_variables.check_retention_variables(given, task.variable_names):
        return JobResult(refusals=mistakes)
    deciding = variables.list_stopping_deletion(UsedBy(options.operation))
    if unreadable := task.settings.check_values(task.host, deciding):
        return JobResult(refusals=list(unreadable.values()))
    log = task.variables.get("__dsm_event_log") or {}
    # A timer's inventory contains no nodes.
    return JobResult({"lacks_versions": bool(task.site.nodes) and has_unknown_releases(log.get("folded", {}))})
