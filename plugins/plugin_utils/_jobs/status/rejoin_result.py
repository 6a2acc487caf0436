# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Reports which nodes have rejoined their cluster after a wait."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ....module_utils._base.problems import Way
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._common.summary_fields import BAD, SummaryFields, serialise_entries
from ..._output.task_results import TaskMessage
from ..._plan.observe.host_reports import Result
from ..._status.rejoin_failures import list_nodes_not_rejoined
from ..._status.status import FULL

_CHECK_PODS = Way(
    "on a member, find out why these pods are not ready, then rerun",
    shell=("kubectl get pods --all-namespaces -o wide",),
)


@dataclass(frozen=True)
class RejoinOptions:
    status: Result = field(default_factory=dict)
    waits: t.Sequence[Result] = ()


def report_rejoined_nodes(_task: JobTask, options: RejoinOptions) -> JobResult:
    """Replace the result of the last status, and return the nodes that are missing."""
    nodes = options.status["found"]["nodes"]
    fields = SummaryFields.from_result(options.status["fields"])
    missing = list_nodes_not_rejoined(nodes, {str(wait[wait["ansible_loop_var"]]): wait for wait in options.waits})
    if not missing:
        result = f"OPERATIONAL. All {len(nodes)} nodes have rejoined. Their pods and databases are healthy."
        return JobResult({"missing": [], "reasons": []}, [TaskMessage(fields._replace(result=[result]))])

    count = f"{len(missing)} of {len(nodes)} nodes have not rejoined"
    causes = {node["name"]: f"{node['name']}: {node['why']}" for node in missing}
    # The status explains the other missing nodes.
    working = {node["name"] for node in nodes if node["works"] == FULL}
    fields = fields._replace(
        result=[f"FAILED. {count} (NODES_MISSING).", *fields.result],
        error=[*(cause for name, cause in causes.items() if name in working), *fields.error],
        next=[_CHECK_PODS] if options.status["found"]["state"] == FULL else fields.next,
        severity=BAD,
    )
    message = ". ".join([count, *causes.values()])
    reason = {
        "code": "NODES_MISSING",
        "message": message,
        "subject": ",".join(causes),
        "ways": serialise_entries(fields.next),
    }
    return JobResult({"missing": missing, "reasons": [reason]}, [TaskMessage(fields)])
