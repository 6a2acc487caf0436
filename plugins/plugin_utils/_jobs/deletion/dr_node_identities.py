# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Reads what the inventory says about the DR nodes, for the list of backups that they can decrypt."""

from __future__ import annotations

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._settings.host_variables import evaluate_variables


def identify_dr_nodes(task: JobTask) -> JobResult:
    """Return options of ``backup_table``. No node is queried, so this works while they are down."""
    names = {}
    serials = {}
    for node in task.site.dr_nodes:
        given = evaluate_variables(task.hostvars[node], ("dsm_node_name", "dsm_serial"))
        names[node] = given.get("dsm_node_name", "")
        serials[node] = given.get("dsm_serial", "")
    return JobResult({"names": names, "serials": serials})
