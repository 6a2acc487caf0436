# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Implements the ``awx_import_check`` module."""

from __future__ import annotations

from ..plugin_utils._action.job_action import JobAction, JobResult
from ..plugin_utils._action.job_task import JobTask
from ..plugin_utils._jobs.awx.import_check import ImportOptions, check_import


class ActionModule(JobAction):
    _requires_connection = False

    def run_job(self, task: JobTask) -> JobResult:
        return check_import(task, task.read_options(ImportOptions))
