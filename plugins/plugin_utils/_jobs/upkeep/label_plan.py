# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Plans a change of the nodes' data centre labels."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ....module_utils._cluster.database.relabelling import plan_relabelling
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._plan.observe.host_reports import Result


@dataclass(frozen=True)
class LabelOptions:
    compared: Result = field(default_factory=dict)
    nodes: t.Sequence[Result] = ()
    accept: t.Sequence[str] = ()


def plan_labels(task: JobTask, options: LabelOptions) -> JobResult:
    """The plan contains the site's commands, so the task needs ``no_log``."""
    before, after = options.compared["before"], options.compared["after"]
    plan = plan_relabelling(before, after, options.nodes, task.setting("dsm_relabel_steps"), options.accept)
    # The final labels were already checked together. Until all steps are done, some nodes have no label.
    return JobResult({"plan": plan, "accept": [*options.accept, "PARTIAL_LABELS"]})
