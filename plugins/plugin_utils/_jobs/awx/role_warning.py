# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Warns about the users and teams that can bypass the approvals of a workflow."""

from __future__ import annotations

from dataclasses import dataclass, field

from ansible.errors import AnsibleError

from ....module_utils._base.problems import Problem
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._common.summary_fields import SummaryFields
from ..._output.task_results import TaskMessage
from ..._plan.observe.host_reports import Result
from .awx_api import list_role_holders


@dataclass(frozen=True)
class RoleOptions:
    roles: Result = field(default_factory=dict)


def check_organization_roles(task: JobTask, options: RoleOptions) -> JobResult:
    """The setup is already complete, so a server that has dropped this part of its API only causes a warning."""
    try:
        held = list_role_holders(task, {role: number for role, number in options.roles.items() if role == "execute"})
    except AnsibleError:
        return _warn(
            "Cannot read who has the Execute role for the whole organization, which bypasses the approvals.",
            "check the organization's roles in the web interface (docs/options/awx.md)",
        )
    if not held:
        return JobResult()
    return _warn(
        f"With the Execute role for the whole organization, {', '.join(held[0].names)} can restore, redirect clients "
        "and wipe nodes without an approval.",
        "unless you intend that, grant this role on the workflows instead (docs/options/awx.md)",
    )


def _warn(message: str, fix: str) -> JobResult:
    return JobResult(messages=[TaskMessage(SummaryFields(warning=[Problem("", message, fix)]))])
