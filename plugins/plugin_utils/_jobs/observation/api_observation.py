# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Queries the API of each node and the service name, for the plans."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ....module_utils._base.settings.appliance import read_api_port
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, omit_unset
from ..._action.module_call import CallOptions
from ..._action.status_probes import OBSERVED_SECONDS
from ..._inventory.inventory_filters import list_api_endpoints, normalize_endpoints
from ..._inventory.site_records import CurrentProduction
from ..._plan.observe.host_reports import Result
from ..._settings import run_state


@dataclass(frozen=True)
class ApiOptions:
    nodes: t.Sequence[str] | None = None
    production: t.Sequence[Result] = ()
    reuse_seconds: float = 0


def observe_api(task: JobTask, options: ApiOptions) -> JobResult:
    service = str(task.setting("dsm_service_name")).strip()
    nodes = task.site.known_nodes if options.nodes is None else options.nodes
    others = [*options.production, *run_state.read_record(CurrentProduction).unlisted]
    arguments = {
        "endpoints": [*list_api_endpoints(nodes, task.hostvars, host=service), *normalize_endpoints(others, service)],
        "service_port": read_api_port(task.setting("dsm_appliance"), of_service=True),
        "timeout": OBSERVED_SECONDS,
        **omit_unset(service_name=service, ca_path=task.api_ca),
    }
    call = CallOptions(
        node_options={}, skips_if_silent=True, controller_probes_too=True, reuse_seconds=options.reuse_seconds
    )
    summary = task.query("health_info", arguments, call).get("summary") or {}
    return JobResult({"state": summary.get("state")})
