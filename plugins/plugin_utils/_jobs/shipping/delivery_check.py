# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Explains why the inventory has no directory from which production's backups could be shipped."""

from __future__ import annotations

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._common.summary_fields import SummaryFields, read_entries
from ..._inventory.inventory_filters import check_inventory
from ..._output.task_results import TaskMessage


def check_delivery_hosts(task: JobTask) -> JobResult:
    """This is not a refusal, because after a failover the backups come from a different source."""
    if task.evaluate_lazily("'deliveries' | kmsops.fortanix_dsm._site"):
        return JobResult()
    required = {"dsm_backup_source": [task.site.group_names["dsm_backup_sources"]]}
    problems = check_inventory(task.groups, [], required, task.hostvars)
    return JobResult(messages=[TaskMessage(SummaryFields(warning=read_entries(problems)))])
