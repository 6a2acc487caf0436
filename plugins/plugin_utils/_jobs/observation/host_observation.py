# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Observes the task's own host, as what the inventory says it is. All hosts do this in parallel."""

from __future__ import annotations

from dataclasses import dataclass

from ....module_utils._base.parsers.durations import parse_duration
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._action.observation_cache import ObservationCache
from ..._inventory.site_records import FirstStatus
from ..._settings import role_options, run_state
from .node_observation import NodeOptions, observe_node
from .node_probes import NodeProbes
from .store_observation import StoreOptions, observe_store
from .store_state import survey_store_host

#: The age up to which the results of the opening checks are reused, in seconds
_REUSE_SECONDS = 60


@dataclass(frozen=True)
class HostOptions:
    nodes_only: bool = False
    is_status: bool = False


def observe_host(task: JobTask, options: HostOptions) -> JobResult:
    site = task.site
    is_store = task.host == site.store and not options.nodes_only
    if is_store:
        # The nodes may get their turn only after a slow store has answered, which must not make its answer too old.
        ObservationCache().note_observation(task.identifier)
        if options.is_status:
            # The readiness check needs this later, and the play may be waiting for unreachable hosts now.
            survey_store_host(task)
        return observe_store(task, StoreOptions(reuse_seconds=_REUSE_SECONDS))
    # Any other host is in the play because it is a node, and listing the nodes is slow.
    if task.host == site.api_host and task.host not in site.known_nodes:
        return JobResult()
    result = observe_node(task, NodeOptions())
    if options.is_status:
        _probe_nodes_ahead(task)
    return result


def _probe_nodes_ahead(task: JobTask) -> None:
    """Probe the uncertain nodes while the play waits for them. The status reuses a result that matches its query."""
    first = run_state.read_record(FirstStatus)
    if task.host not in first.ask_from:
        return
    option = "cluster_status_timeout"
    timeout = parse_duration(task.read_variable(option) or role_options.read_option_spec(option)["default"])
    # The status refuses an invalid duration.
    if timeout:
        NodeProbes(task, task.site.nodes, timeout, has_observed=True).probe_again(first.ask_again)
