# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Combines the health checks of production's nodes with the site's open work into the status summary.

No side effects.
"""

from __future__ import annotations

import typing as t

from ...module_utils._base.output.playbook_commands import build_command
from ...module_utils._base.output.tables import format_hosts
from ...module_utils._base.problems import Problem, Way
from ...module_utils._base.severity import Severity
from .._assessment.assessment import read_problems
from .._common.entry_wording import format_entry
from .._common.summary_fields import BAD, CAUTION, GOOD, Entry, SummaryFields
from .._plan.next_steps.work import (
    Kind,
    Work,
    build_work,
    has_command,
    is_emergency,
    list_cautions,
    list_next_ways,
    select_next_work,
    sort_by_severity,
)
from . import status, status_report
from .node_work import add_node_problems, list_node_problems
from .site_summary import build_work_fields
from .status import ClusterStatus, Result

HostVariables = t.Mapping[str, t.Mapping[str, t.Any]]

_NO_CAUSE = "none; all database replicas are responding."
_NOTHING = "nothing to do."
_STATE_WORDS = {
    status.FULL: "OPERATIONAL",
    status.DEGRADED: "DEGRADED",
    status.READ_ONLY: "READ-ONLY",
    status.LIKELY: "READ-ONLY",
    status.DOWN: "DOWN",
    status.UNKNOWN: "UNKNOWN",
}
_EMERGENCIES: dict[Severity | None, str] = {
    Severity.TWO_CLUSTERS: "Hosts of another cluster are running alongside production.",
    Severity.NO_SERVICE: "Clients may be without service.",
}


def build_cluster_status(
    hosts: t.Iterable[str], hostvars: HostVariables, asked: Result, urgent: str = "", alone: bool = False
) -> dict[str, t.Any]:
    """Return the state of a cluster as plain data.

    :param urgent: a step to list before the cluster's own next steps
    :param alone: list only the ``urgent`` step
    """
    declared = _declare_nodes(hosts, hostvars)
    found = status.derive_cluster_status(declared, asked)
    items = _add_urgent_step(list_node_problems(found), urgent)
    with_steps = [work for work in items if work.code == Kind.URGENT] if urgent and alone else items
    return _describe_cluster(found, declared, items, with_steps)


def build_status_summary(
    hosts: t.Iterable[str],
    hostvars: HostVariables,
    asked: Result,
    urgent: str = "",
    site_work: t.Sequence[Result] = (),
    with_readiness: t.Sequence[Result] = (),
) -> dict[str, t.Any]:
    """Return the cluster's state (``found``) and the summary ``fields``. Both include the site's outstanding work.

    :param site_work: the planner's problems, which are used if the store has not returned a readiness report
    :param with_readiness: the problems of the readiness report
    """
    declared = _declare_nodes(hosts, hostvars)
    found = status.derive_cluster_status(declared, asked)
    of_nodes = list_node_problems(found)
    assessed = read_problems(with_readiness or site_work)
    of_site = [problem for problem in assessed if isinstance(problem, Work)]
    items = _add_urgent_step(add_node_problems(of_site, found), urgent)
    selected = select_next_work(items) if of_site else items
    described = _describe_cluster(found, declared, of_nodes, selected)

    of_readiness = [problem for problem in assessed if not isinstance(problem, Work) and problem.ways]
    has_urgent_work = not found.is_writable or any(map(is_emergency, items))
    worst_finding = [] if has_urgent_work or any(map(has_command, selected)) else of_readiness[:1]
    fields = build_work_fields([*items, *worst_finding], [*selected, *worst_finding])
    if worst_finding and len(of_readiness) > 1:
        more = Way("review the other readiness findings", build_command("report_readiness"))
        fields = fields.extended(SummaryFields(next=[more]))
    fields = fields._replace(
        result=_describe_result(found, items),
        table=status_report.format_node_table(found) if of_nodes else (),
        next=fields.next or [_NOTHING.capitalize()],
        severity=_rate_status(found, items),
    )
    return {"found": described, "fields": fields.as_result()}


def _declare_nodes(hosts: t.Iterable[str], hostvars: HostVariables) -> list[status.DeclaredNode]:
    declared = []
    for host in dict.fromkeys(map(str, hosts)):
        # Look up each host only once, because Ansible combines all of its variables each time.
        variables = hostvars[host]
        address = str(variables.get("dsm_address") or variables.get("ansible_host") or "")
        datacenter = str(variables.get("dsm_datacenter") or "")
        declared.append(status.DeclaredNode(host, address, datacenter, str(variables.get("dsm_service_address") or "")))
    return declared


def _add_urgent_step(items: list[Problem], urgent: str) -> list[Problem]:
    if not urgent:
        return items
    return sort_by_severity([*items, build_work(Kind.URGENT, Severity.NO_SERVICE, (), "", urgent)])


def _find_emergency(items: t.Sequence[Problem]) -> Problem | None:
    """Return the worst emergency that the run has observed. The severity of ``cluster_status_urgent`` is unknown."""
    return next((work for work in items if is_emergency(work) and work.code != Kind.URGENT), None)


def _describe_result(found: ClusterStatus, items: t.Sequence[Problem]) -> list[str]:
    """Return the Result field. If production can write, an emergency comes before the state of its nodes."""
    of_nodes = f"{_STATE_WORDS[found.state]}. {status_report.format_headline(found)}"
    emergency = _find_emergency(items)
    if not emergency or not found.is_writable:
        return [of_nodes]
    hosts = format_hosts(node.name for node in found.nodes)
    return [f"ACTION NEEDED. {_EMERGENCIES[emergency.severity]}", f"The cluster on {hosts} is {of_nodes}"]


def _rate_status(found: ClusterStatus, items: t.Sequence[Problem]) -> str:
    if not found.is_writable or _find_emergency(items):
        return BAD
    return CAUTION if items else GOOD


def _format_on_one_line(entry: Entry) -> str:
    """Join a summary entry into one line, with a full stop after each command."""
    return " ".join(line if line.endswith((".", ":")) else f"{line}." for line in format_entry(entry).splitlines())


def _describe_cluster(
    found: ClusterStatus,
    declared: t.Sequence[status.DeclaredNode],
    causes: t.Sequence[Problem],
    steps: t.Sequence[Problem],
) -> dict[str, t.Any]:
    """Return a status in its released format, in which the cause and the next steps are each a single string."""
    findings = [problem.message for problem in causes if problem.message]
    entries: list[Entry] = [*list_next_ways(steps), *list_cautions(steps)]
    instructions = " ".join(map(_format_on_one_line, dict.fromkeys(entries)))
    cause = " ".join(findings) or _NO_CAUSE
    following = instructions or _NOTHING
    headline = status_report.format_headline(found)
    report = [headline, "", *status_report.format_node_rows(found), "", f"Cause: {cause}", f"Next: {following}"]
    return {
        "state": found.state,
        "writable": found.is_writable,
        "nodes": [
            {
                "name": node.name,
                "datacenter": node.datacenter,
                "works": node.works,
                "why": node.why,
                "responds": node.responds,
            }
            for node in found.nodes
        ],
        "cause": cause,
        "next": following,
        "ask_again": status.list_uncertain_nodes(found),
        "ask_from": status.choose_checking_nodes(found, {node.name for node in declared}),
        "answer": report if findings else [headline, f"Next: {following}"],
        "report": report,
    }
