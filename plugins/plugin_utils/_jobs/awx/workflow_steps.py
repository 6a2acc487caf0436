# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads the outcome of each step of the running workflow.

Denied and expired approvals look the same in a workflow, but not in the API. The results of ``uri`` may contain the
token, so only the lines that describe them are returned.
"""

from __future__ import annotations

import os
from dataclasses import dataclass

from ansible.module_utils.parsing.convert_bool import boolean

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._plan.observe.host_reports import Result
from ..._setup.awx_jobs import explain_unread_steps, format_workflow_steps


@dataclass(frozen=True)
class StepOptions:
    workflow_job: str = ""


def report_workflow_steps(task: JobTask, options: StepOptions) -> JobResult:
    return JobResult({"notes": _describe_steps(task, options.workflow_job) if options.workflow_job else []})


def _describe_steps(task: JobTask, workflow_job: str) -> list[str]:
    if not os.environ.get("CONTROLLER_OAUTH_TOKEN"):
        return explain_unread_steps({"skipped": True})
    api = _locate_api(task)
    listing = _request(task, f"{api}v2/workflow_jobs/{workflow_job}/workflow_nodes/?page_size=100")
    nodes = (listing.get("json") or {}).get("results", [])
    jobs = [node["summary_fields"].get("job") or {} for node in nodes]
    approvals = [
        _request(task, f"{api}v2/workflow_approvals/{job['id']}/")
        for job in jobs
        if job.get("type") == "workflow_approval"
    ]
    return [*format_workflow_steps(nodes, approvals), *explain_unread_steps(listing)]


def _locate_api(task: JobTask) -> str:
    """The Automation Platform gateway serves the AWX API under its own path."""
    if prefix := os.environ.get("CONTROLLER_OPTIONAL_API_URLPATTERN_PREFIX"):
        return prefix
    root = _request(task, "/api/").get("json")
    apis = root.get("apis") if isinstance(root, dict) else None
    return str(apis.get("controller", "/api/")) if isinstance(apis, dict) else "/api/"


def _request(task: JobTask, path: str) -> Result:
    arguments = {
        "url": os.environ.get("CONTROLLER_HOST", "").rstrip("/") + path,
        "headers": {"Authorization": f"Bearer {os.environ['CONTROLLER_OAUTH_TOKEN']}"},
        "http_agent": "kmsops.fortanix_dsm",
        "validate_certs": boolean(os.environ.get("CONTROLLER_VERIFY_SSL") or "true", strict=False),
    }
    return task.execute_module("ansible.legacy.uri", arguments, is_preview=False)
