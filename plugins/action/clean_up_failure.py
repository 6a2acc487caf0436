# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Implements the ``clean_up_failure`` module."""

from __future__ import annotations

from ..plugin_utils._action.job_action import JobAction, JobResult
from ..plugin_utils._action.job_task import JobTask
from ..plugin_utils._jobs.steps.rehearsal import CleanUpOptions, describe_failed_clean_up


class ActionModule(JobAction):
    _requires_connection = False

    def run_job(self, task: JobTask) -> JobResult:
        return describe_failed_clean_up(task, task.read_options(CleanUpOptions))
