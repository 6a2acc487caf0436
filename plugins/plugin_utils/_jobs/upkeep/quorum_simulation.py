# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Reports which failures a cluster layout survives."""

from __future__ import annotations

from ....module_utils._base.problems import Problem
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._common.summary_fields import SummaryFields
from ..._inventory.inventory_filters import count_nodes_by_datacenter
from ..._output.task_results import TaskMessage
from ..._status.layout_report import simulate_layout


def simulate_quorum(task: JobTask) -> JobResult:
    """Without a layout in the settings, the inventory's production nodes are simulated."""
    layout = task.setting("dsm_layout")
    has_labels = True
    if not layout:
        present = count_nodes_by_datacenter(task.site.nodes, task.hostvars)
        layout, has_labels = present["layout"], present["labelled"]
    chosen = task.setting("dsm_labelled")
    simulation = simulate_layout(layout, has_labels if chosen in (None, "") else chosen)
    if simulation["reasons"]:
        return JobResult(refusals=[Problem.from_dict(reason) for reason in simulation["reasons"]])
    # The first paragraph of the report describes the layout.
    report = simulation["report"]
    gap = report.index("")
    fields = {"result": f"Simulated {' '.join(report[:gap])}", "table": "\n".join(report[gap + 1 :])}
    return JobResult(messages=[TaskMessage(SummaryFields.from_result(fields))])
