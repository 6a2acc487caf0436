# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Checks a host before it is isolated, and tests whether its isolation still holds."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ....module_utils._base.output.playbook_commands import build_command
from ....module_utils._base.problems import Problem, Way
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._action.module_call import CallOptions
from ..._action.read_back import OBSERVATION_TIMEOUT
from ..._plan.observe.host_reports import Result

_PROBE_SECONDS = 3


@dataclass(frozen=True)
class ProbeOptions:
    endpoints: t.Sequence[Result] = ()


def check_vacancy(task: JobTask) -> JobResult:
    """Refuse to isolate a host that has a cluster."""
    call = CallOptions(node_options={}, takes_read_back=True)
    if task.require("cluster_info", {"timeout": OBSERVATION_TIMEOUT}, call)["membership"] == "none":
        return JobResult()
    message = f"a cluster has appeared on {task.target} since this run began, so the host was not isolated"
    way = Way("identify the cluster", build_command("cluster_status"))
    return JobResult(refusals=[Problem("NODE_IN_USE", message, way)])


def probe_isolation(task: JobTask, options: ProbeOptions) -> JobResult:
    """Keep the responses for the next plan. A host that cannot be queried proves nothing, and does not fail the job."""
    arguments = {"endpoints": options.endpoints, "timeout": _PROBE_SECONDS}
    task.query("health_info", arguments, CallOptions(node_options={}, probes_isolation=True))
    return JobResult()
