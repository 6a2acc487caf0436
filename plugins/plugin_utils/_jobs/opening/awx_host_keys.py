# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Prepares SSH host key checking in an AWX job, before it connects to any host. See ``team_host_keys.py``."""

from __future__ import annotations

import contextlib
import os
import subprocess

from ansible import constants

from ....module_utils._base.problems import Problem
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._common.summary_fields import SummaryFields
from ..._output.task_results import TaskMessage
from ..._setup import team_host_keys
from ..._setup.host_key_files import plan_job_host_keys


def prepare_host_keys(task: JobTask) -> JobResult:
    checking = os.environ.get("ANSIBLE_SSH_HOST_KEY_CHECKING") or constants.HOST_KEY_CHECKING
    path = str(task.read_variable(team_host_keys.PATH_VARIABLE) or "")
    planned = plan_job_host_keys(task.hostvars, task.groups["all"], path, checking, task.accepted)
    if planned["reasons"]:
        return JobResult(refusals=[Problem.from_dict(reason) for reason in planned["reasons"]], accepted=task.accepted)
    for argv in planned["learn"]:
        # This adds an accepted key to the job's own copy of the project. The login always fails.
        with contextlib.suppress(OSError):
            subprocess.run(argv, stdin=subprocess.DEVNULL, capture_output=True, check=False)
    warnings = SummaryFields.from_result({"warning": planned["told"]})
    return JobResult(messages=[TaskMessage(warnings)] if planned["told"] else [])
