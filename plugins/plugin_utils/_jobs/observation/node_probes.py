# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Queries the API of production's nodes for the status. A load balancer would hide the nodes that are down."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..._action.job_task import JobTask, omit_unset
from ..._action.module_call import CallOptions
from ..._inventory.inventory_filters import list_api_endpoints
from ..._plan.observe.host_reports import Result


@dataclass(frozen=True)
class NodeProbes:
    task: JobTask
    nodes: t.Sequence[str]
    timeout: float
    #: Whether the run has just observed the site. Its results are then reused, and plans do not see these.
    has_observed: bool

    def probe_all(self) -> Result:
        """Query each node from the API host."""
        login = omit_unset(ca_path=self.task.api_ca, api_key=self.task.setting("dsm_api_key"))
        return self._probe({"endpoints": self._list_endpoints(), **login})

    def probe_again(self, uncertain: t.Container[str]) -> Result:
        """Query some nodes from the task's own host. A member also reads the labels and the database ring."""
        task = self.task
        is_member = task.host in self.nodes
        of_host = omit_unset(
            ca_path=task.setting("dsm_node_api_ca") if is_member else task.api_ca,
            kubeconfig=is_member and task.setting("dsm_kubeconfig"),
        )
        endpoints = [endpoint for endpoint in self._list_endpoints() if endpoint["name"] in uncertain]
        return self._probe({"endpoints": endpoints, **of_host, "nodetool_argv": task.setting("dsm_nodetool_argv")})

    def _list_endpoints(self) -> list[dict[str, t.Any]]:
        return list_api_endpoints(self.nodes, self.task.hostvars, host=self.task.setting("dsm_service_name"))

    def _probe(self, arguments: Result) -> Result:
        options = CallOptions(
            node_options={},
            skips_if_silent=True,
            probes_for_status=self.has_observed,
            reuse_seconds=60 if self.has_observed else 0,
        )
        return self.task.query("health_info", {**arguments, "timeout": float(self.timeout)}, options)
