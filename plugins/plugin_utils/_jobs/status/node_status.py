# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Queries production's nodes, repeats the query from other hosts, and reports the cluster's state."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ..._action import call_registry
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, as_value
from ..._common.summary_fields import SummaryFields
from ..._inventory.checks.role_calls import has_own_playbook
from ..._inventory.site_records import SiteStatus
from ..._output.task_results import TaskMessage
from ..._plan.observe.host_reports import Result
from ..._settings import run_state
from ..._status.cluster_status import build_cluster_status, build_status_summary
from ..observation.node_probes import NodeProbes

#: The variable in which each host registers its repetition of the query
_AGAIN = "__cluster_status_again"


@dataclass(frozen=True)
class ProbeOptions:
    nodes: t.Sequence[str] = ()
    timeout: float = 3
    has_observed: bool = False
    store: str = ""
    uncertain: t.Sequence[str] | None = None


@dataclass(frozen=True)
class ReportOptions:
    nodes: t.Sequence[str] = ()
    first: Result = field(default_factory=dict)
    urgent: str = ""
    is_interim: bool = False


def probe_nodes(task: JobTask, options: ProbeOptions) -> JobResult:
    """Query all nodes, and select the hosts for a second query. With ``uncertain``, make that second query."""
    probes = NodeProbes(task, options.nodes, options.timeout, options.has_observed)
    if options.uncertain is not None:
        return JobResult({"probe": as_value(probes.probe_again(options.uncertain))})
    probe = as_value(probes.probe_all())
    status = build_cluster_status(options.nodes, task.hostvars, {task.target: probe})
    # A node that does not respond to one host may be down, or that host may be disconnected.
    checkers = [*status["ask_from"], *([options.store] if status["ask_again"] else [])]
    return JobResult({"probe": probe, "host": task.target, "uncertain": status["ask_again"], "checkers": checkers})


def report_status(task: JobTask, options: ReportOptions) -> JobResult:
    is_in_own_playbook = has_own_playbook(task.variables)
    site = SiteStatus() if is_in_own_playbook else run_state.read_record(SiteStatus)
    callers = call_registry.select_calling_hosts(task.host, task.play_hosts) if is_in_own_playbook else task.play_hosts
    first = {options.first["host"]: options.first["probe"]}
    # These hosts have sent no health checks.
    bystanders: dict[str, Result] = {host: {"endpoints": []} for host in site.responding}
    again = {host: _read_second_probe(task, host, options.first["checkers"]) for host in callers}
    # The first query comes first, and a host's second query does not replace it.
    probes = first | bystanders | again | first
    status = build_status_summary(options.nodes, task.hostvars, probes, options.urgent, site.work, site.readiness)
    found = status["found"]
    # An interim status is printed, but stays out of the summary.
    fields = SummaryFields() if options.is_interim else SummaryFields.from_result(status["fields"])
    brief = found["answer"] if options.is_interim else []
    return JobResult(status, [TaskMessage(fields, found["report"] if task.variables["ansible_verbosity"] else brief)])


def _read_second_probe(task: JobTask, host: str, checkers: t.Container[str]) -> Result:
    registered = task.hostvars[host].get(_AGAIN) if host in checkers else None
    return (registered or {}).get("probe") or {"skipped": True}
