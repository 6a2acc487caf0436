# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks the hosts that AWX has imported from Git, or explains why the import has failed."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ansible.errors import AnsibleError

from ....module_utils._base.problems import Problem
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, QueryFailed
from ..._common.summary_fields import SummaryFields
from ..._output.task_results import TaskMessage
from ..._plan.observe.host_reports import Result
from ..._setup.awx_jobs import explain_failed_import
from .awx_api import read_path

_MOST_HOSTS = 100_000


@dataclass(frozen=True)
class ImportOptions:
    organization: str = ""
    inventory: str = ""
    hosts: t.Sequence[str] = ()
    failed_source: str = ""


def check_import(task: JobTask, options: ImportOptions) -> JobResult:
    if options.failed_source:
        return JobResult(refusals=[_explain_failure(task, options.failed_source)], is_refusal=False)
    filters = {"inventory__name": options.inventory, "inventory__organization__name": options.organization}
    found = read_path(task, "hosts", return_all=True, max_objects=_MOST_HOSTS, query_params=filters)
    imported = {host["name"] for host in found}
    if not imported:
        raise QueryFailed(
            {"failed": True, "msg": f"{task.setting('dsm_awx_inventory_path')} in Git contains no hosts."}
        )
    missing = [host for host in options.hosts if host not in imported]
    if not missing:
        return JobResult()
    remedy = "push this inventory, then rerun this playbook"
    warning = Problem("", f"AWX did not find {', '.join(missing)} in Git.", remedy)
    return JobResult(messages=[TaskMessage(SummaryFields(warning=[warning]))])


def _explain_failure(task: JobTask, source: str) -> Problem:
    failure = task.variables["ansible_failed_result"]
    output = _read_output(task, failure["id"]) if "id" in failure else []
    return Problem(
        "AWX_REFUSES",
        f"the hosts could not be imported: {explain_failed_import(failure, output)}",
        f'read the output of "{source}" in AWX, correct the inventory in Git or dsm_awx_inventory_path, then rerun '
        "this playbook",
    )


def _read_output(task: JobTask, update: int) -> list[Result]:
    try:
        return read_path(task, f"inventory_updates/{update}/stdout", query_params={"format": "json"})
    # The lookup passes on the errors of its connection and of decoding the response.
    except (AnsibleError, OSError, ValueError):
        return []
