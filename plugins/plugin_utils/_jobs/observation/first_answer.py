# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Shows the API's responses at once, before the status waits for unreachable hosts."""

from __future__ import annotations

from ....module_utils._base.settings.appliance import read_api_port
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, omit_unset
from ..._action.module_call import CallOptions
from ..._inventory.inventory_filters import list_api_endpoints
from ..._inventory.site_records import FirstStatus
from ..._output.task_results import TaskMessage
from ..._plan.observe.host_reports import Result
from ..._settings import run_state
from ..._status.cluster_status import build_cluster_status
from ..._status.first_answer import format_first_answer


def give_first_answer(task: JobTask) -> JobResult:
    """Slow endpoints get more time during the observation, and the final query reports any error."""
    nodes = task.site.nodes

    def build_arguments() -> Result:
        service = str(task.setting("dsm_service_name")).strip()
        return {
            "endpoints": list_api_endpoints(nodes, task.hostvars, host=service),
            "service_port": read_api_port(task.setting("dsm_appliance"), of_service=True),
            "timeout": 1,
            **omit_unset(service_name=service, ca_path=task.api_ca, api_key=task.setting("dsm_api_key")),
        }

    probe = task.try_query("health_info", build_arguments, CallOptions(probes_for_status=True))
    status = build_cluster_status(nodes, task.hostvars, {task.target: probe})
    run_state.write_record(FirstStatus(status["ask_again"], status["ask_from"]))
    return JobResult(messages=[TaskMessage(details=format_first_answer(probe, nodes, task.target), shows_at_once=True)])
