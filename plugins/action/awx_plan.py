# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Implements the ``awx_plan`` module."""

from __future__ import annotations

from ..plugin_utils._action.job_action import JobAction, JobResult
from ..plugin_utils._action.job_task import JobTask
from ..plugin_utils._jobs.awx.object_plan import plan_awx_setup
from ..plugin_utils._jobs.awx.setup_input import KitOptions


class ActionModule(JobAction):
    _requires_connection = False

    def run_job(self, task: JobTask) -> JobResult:
        return plan_awx_setup(task, task.read_options(KitOptions))
