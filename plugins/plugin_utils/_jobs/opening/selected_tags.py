# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Refuses a run whose tags have skipped all tasks of a playbook."""

from __future__ import annotations

from ....module_utils._base.problems import Problem
from ..._action.call_registry import COLLECTION
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._inventory.started_playbooks import has_other_plays


def check_tags(task: JobTask) -> JobResult:
    # In a site.yml, the tags may be intended for other plays.
    if has_other_plays(COLLECTION):
        return JobResult()
    message = f"no task has the tag {', '.join(task.variables['ansible_run_tags'])}, so nothing would be done"
    remedy = "omit --tags and --skip-tags (in AWX, clear the job tags)"
    return JobResult(refusals=[Problem("TAGS_LEAVE_NOTHING", message, remedy)])
