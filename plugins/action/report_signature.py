# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Implements the ``report_signature`` module."""

from __future__ import annotations

from ..plugin_utils._action.job_action import JobAction, JobResult
from ..plugin_utils._action.job_task import JobTask
from ..plugin_utils._jobs.steps.report_signature import SignatureOptions, sign_reports


class ActionModule(JobAction):
    def run_job(self, task: JobTask) -> JobResult:
        return sign_reports(task, task.read_options(SignatureOptions))
