# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Compares a workflow in AWX with the kit, before and after it is created under its temporary name."""

from __future__ import annotations

from dataclasses import asdict, dataclass, field

from ....module_utils._base.problems import Problem
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._plan.observe.host_reports import Result
from ..._setup.awx import is_workflow_complete
from .awx_api import list_objects, list_role_holders


@dataclass(frozen=True)
class WorkflowOptions:
    organization: str = ""
    workflow: Result = field(default_factory=dict)
    is_replacement: bool = False


def check_workflow(task: JobTask, options: WorkflowOptions) -> JobResult:
    if options.is_replacement:
        return _check_replacement(task, options)
    workflow = options.workflow
    if is_workflow_complete(workflow["nodes"], _list_nodes(task, options, workflow["name"])):
        return JobResult({"is_same": True, "starts_over": False})
    # A complete workflow that only needs renaming holds the roles of the old workflow, which has been deleted.
    only_needs_renaming = not workflow["exists"] and is_workflow_complete(
        workflow["nodes"], _list_nodes(task, options, workflow["unfinished"])
    )
    return JobResult({"is_same": False, "starts_over": not only_needs_renaming})


def _check_replacement(task: JobTask, options: WorkflowOptions) -> JobResult:
    """Return the new workflow's ``id`` and the ``holders`` of the old workflow's roles, or fail if it is incomplete."""
    workflow = options.workflow
    nodes = _list_nodes(task, options, workflow["unfinished"])
    if not is_workflow_complete(workflow["nodes"], nodes):
        incomplete = Problem(
            "WORKFLOW_INCOMPLETE",
            f'AWX did not save "{workflow["unfinished"]}" as it was sent, so this workflow will not be used',
            "rerun this playbook. If the error persists, compare the steps in AWX with playbooks/vars/awx_kit.yml",
        )
        return JobResult(refusals=[incomplete], is_refusal=False)
    holders = [asdict(held) for held in list_role_holders(task, workflow["roles"])]
    return JobResult({"id": nodes[0]["workflow_job_template"], "holders": holders})


def _list_nodes(task: JobTask, options: WorkflowOptions, name: str) -> list[Result]:
    return list_objects(
        task,
        "workflow_job_template_nodes",
        workflow_job_template__name=name,
        workflow_job_template__organization__name=options.organization,
    )
