# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Reads a node's state for the plans."""

from __future__ import annotations

from dataclasses import dataclass

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, as_value, omit_unset
from ..._action.module_call import CallOptions
from ..._action.read_back import OBSERVATION_OPTIONS, OBSERVATION_TIMEOUT


@dataclass(frozen=True)
class NodeOptions:
    reuse_seconds: float = 0
    spoken_for_by: str = ""
    takes_read_back: bool = False


def observe_node(task: JobTask, options: NodeOptions) -> JobResult:
    of_node = {option: task.setting(name, task.target) for option, name in OBSERVATION_OPTIONS.items()}
    call = CallOptions(
        node_options={},
        skips_if_silent=True,
        begins_observation=True,
        reuse_seconds=options.reuse_seconds,
        spoken_for_by=options.spoken_for_by,
        takes_read_back=options.takes_read_back,
    )
    report = task.query("cluster_info", {"timeout": OBSERVATION_TIMEOUT, **omit_unset(**of_node)}, call)
    # The summary's commands prefer the DR node that has a restored cluster.
    return JobResult({"marker": report.get("marker")})


def recall_node_report(task: JobTask) -> JobResult:
    """Return the result of ``cluster_info`` from the observation that has just ended."""
    call = CallOptions(node_options={}, skips_if_silent=True, reuse_seconds=60)
    return JobResult(as_value(task.query("cluster_info", {}, call)))
