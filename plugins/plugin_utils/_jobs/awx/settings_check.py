# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks everything that ``awx_setup`` needs, before its first request to AWX."""

from __future__ import annotations

import importlib
import os

from ....module_utils._base.problems import Problem
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._common.summary_fields import SummaryFields
from ..._output.task_results import TaskMessage
from ..._setup import awx
from .setup_input import KitOptions, add_redirect_kinds, read_inventory, read_kit, read_settings

#: Only ``awx_setup`` needs this collection, so it is not a dependency.
_AWX_COLLECTION = "ansible_collections.awx.awx"
_REDIRECTION_UNKNOWN = Problem(
    "",
    "Cannot read dsm_open_service_steps or dsm_home_service_steps, so a workflow may not wait for a manual client "
    "redirection.",
    "if a step is by_hand, rerun this playbook with the vault password and the variables that the steps use",
)


def check_awx_setup(task: JobTask, options: KitOptions) -> JobResult:
    kit, site = read_kit(task, options), read_inventory(task)
    problems = [*_check_collection(), *awx.check_awx_settings(kit, read_settings(task, kit), site, os.environ)]
    if problems:
        return JobResult(refusals=problems)
    _site, is_readable = add_redirect_kinds(task, site)
    return JobResult(messages=[] if is_readable else [TaskMessage(SummaryFields(warning=[_REDIRECTION_UNKNOWN]))])


def _check_collection() -> list[Problem]:
    try:
        importlib.import_module(_AWX_COLLECTION)
    except ImportError:
        return [awx.COLLECTION_MISSING]
    return []
