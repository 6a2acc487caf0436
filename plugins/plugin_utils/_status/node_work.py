# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lists the problems that the health checks of production's nodes show, and adds them to the site's list.

No side effects. Messages count unreachable nodes without naming them, because the summary lists them with the cause.
"""

from __future__ import annotations

import shlex
import typing as t
from dataclasses import replace

from ...module_utils._base.manual_steps import Condition, When
from ...module_utils._base.output.playbook_commands import HOST, AnsibleCommand, build_command
from ...module_utils._base.output.tables import group_by_key
from ...module_utils._base.problems import Problem, Way
from ...module_utils._base.severity import Severity
from ...module_utils._cluster import quorum
from .._plan.next_steps import work
from .._plan.next_steps.common_ways import NEW_HOST, build_replace_command
from .._plan.next_steps.outages import build_restart_way
from .._plan.next_steps.work import Kind, build_work, is_start_forbidden, list_cautions, sort_by_severity
from .layout_report import format_name_list
from .status import CONTROLLER, DEGRADED, DOWN, FULL, LIKELY, READ_ONLY, UNKNOWN, ClusterStatus, NodeFinding, NodeStatus
from .status_findings import (
    WAIT_FOR_NODES,
    build_fault,
    format_datacenters,
    format_node_names,
    format_nodes_with_verb,
    list_node_faults,
    list_pod_commands,
)

_KEEP_NODES = "Do not remove any nodes."
_CHECK_CONNECTION = "check this controller's network connection, including any VPN"
_LOOK_AGAIN = build_work(
    Kind.UNDETERMINED, Severity.CHORE, (), "", Way("check the rest of the site", build_command("cluster_status"))
)


def add_node_problems(of_site: t.Sequence[Problem], found: ClusterStatus) -> list[Problem]:
    """Return the site's problems together with those of its nodes, sorted by severity.

    The health checks are more recent, so they decide whether nodes are down. The site's assessment decides what to do
    about it, because the planner has checked its steps.
    """
    of_nodes = list_node_problems(found)
    has_outage_ended = found.is_writable and any(problem.code == Kind.OUTAGE for problem in of_site)
    if has_outage_ended:
        return [*of_nodes, _LOOK_AGAIN]
    superseded = [*work.NODES_DOWN, *(problem.code for problem in of_nodes)]
    remaining = [problem for problem in of_site if problem.code not in superseded]
    return sort_by_severity([*remaining, *(_apply_planned_steps(problem, of_site) for problem in of_nodes)])


def _apply_planned_steps(problem: Problem, of_site: t.Sequence[Problem]) -> Problem:
    """Return a problem with the site's steps instead of its own, if the site has a plan for its nodes."""
    if problem.code not in work.NODES_DOWN:
        return problem
    if planned := next((other for other in of_site if other.code == problem.code), None):
        cautions = dict.fromkeys(list_cautions([planned, problem]))
        severity = planned.severity or Severity.NO_SERVICE
        forbids_start = is_start_forbidden([planned])
        return build_work(
            problem.code, severity, [problem.subject], problem.message, planned.ways, cautions, forbids_start
        )
    if is_start_forbidden(of_site) or any(other.code in work.MEMBERSHIP_CHANGES for other in of_site):
        return Problem(problem.code, problem.message, subject=problem.subject, severity=problem.severity)
    return problem


def list_node_problems(found: ClusterStatus) -> list[Problem]:
    """Return a cluster's problems, sorted by severity. The list is empty if all nodes are healthy."""
    problems = [*_list_changed_labels(found), *_list_state_problems(found)]
    if not found.is_writable:
        # If most hosts are down, no repair on the others can bring the quorum back, so starting them comes first.
        if _has_running_majority(found):
            problems = [replace(problem, severity=Severity.NO_SERVICE) for problem in problems]
        problems += _list_missing_labels(found)
    return sort_by_severity([*_list_connection_problems(found), *problems])


def _has_running_majority(found: ClusterStatus) -> bool:
    """Return whether most of the hosts are up. A working kubectl proves this, even if their APIs are unreachable."""
    running = len(found.nodes) - len(_list_unreachable_nodes(found))
    return quorum.is_majority(running, len(found.nodes)) or any(node.kube for node in found.nodes)


def _list_connection_problems(found: ClusterStatus) -> list[Problem]:
    """Return a problem if the querying host's own network may be down, which would make other advice unreliable."""
    if found.nothing_responds:
        message, check = "", _CHECK_CONNECTION
    elif found.cut_off == CONTROLLER:
        message, check = "This controller has no connection to the nodes.", _CHECK_CONNECTION
    elif found.cut_off:
        message, check = f"{found.cut_off} has no connection to the nodes.", f"check {found.cut_off}'s network"
    else:
        return []
    return [build_work(Kind.OWN_CONNECTION, Severity.NO_SERVICE, (), message, check)]


def _list_state_problems(found: ClusterStatus) -> list[Problem]:
    if found.state == FULL:
        return _list_healthy_cluster_problems(found)
    if found.state == DEGRADED:
        return _list_degraded_cluster_problems(found)
    if found.state == UNKNOWN and found.problems:
        message = f"{found.problems[0].rstrip('.')}."
        return [
            build_work(Kind.NODE_FAULT, Severity.NO_SERVICE, (), message, "fix this error, then rerun cluster_status")
        ]
    if _may_have_quorum(found):
        return [*list_node_faults(found.nodes), *_list_down_members(found)]
    return [*list_node_faults(found.nodes), _describe_lost_quorum(found)]


def _list_healthy_cluster_problems(found: ClusterStatus) -> list[Problem]:
    problems = []
    unheard = sorted({place for node in found.nodes for place in node.unheard})
    if unheard and not found.cut_off:
        places = format_name_list(unheard, "and")
        message = f"Some nodes are unreachable from {places}."
        problems.append(build_fault((), message, f"check the network from {places}"))
    if distrusted := [node for node in found.nodes if node.problem]:
        message = f"Not all hosts trust {format_node_names(distrusted)}: {distrusted[0].problem.rstrip('.')}."
        problems.append(build_fault(distrusted, message, distrusted[0].remedy))
    return problems


def _list_degraded_cluster_problems(found: ClusterStatus) -> list[Problem]:
    """Return the problems of a cluster that accepts writes, but has nodes or replicas that are not working."""
    problems = [*list_node_faults(found.nodes), *_list_down_members(found)]
    without_quorum = [
        node for node in found.nodes if node.responds and node.works != FULL and node.finding is NodeFinding.NONE
    ]
    if without_quorum:
        message = (
            f"{format_datacenters(without_quorum)} has no global quorum, but the other nodes do: "
            "the network between them is down."
        )
        repair = WAIT_FOR_NODES._replace(text=f"repair the network between the data centres, {WAIT_FOR_NODES.text}")
        hosts = [node.name for node in without_quorum]
        return [build_work(Kind.NODE_FAULT, Severity.NO_MARGIN, hosts, message, repair, [_KEEP_NODES]), *problems]
    if not problems:
        message = "All nodes are responding, but some database replicas are not."
        return [build_fault((), message, ["check the database with nodetool status", WAIT_FOR_NODES])]
    *others, last = problems
    return [*others, replace(last, message=" ".join([last.message, *_describe_failure_margin(found)]))]


def _describe_failure_margin(found: ClusterStatus) -> list[str]:
    """Return how many more nodes can fail, unless that depends on nodes that could not be checked."""
    if any(node.finding.is_unchecked for node in found.nodes):
        return []
    spare = sum(node.finding is NodeFinding.NONE for node in found.working(FULL)) - found.needed
    if spare <= 0:
        return ["If another node fails, writes will stop."]
    more = "One more node" if spare == 1 else f"{spare} more nodes"
    return [f"{more} can fail before writes stop."]


def _may_have_quorum(found: ClusterStatus) -> bool:
    """Return whether the unchecked nodes would be enough for writes, and no other node reports a lost quorum."""
    unchecked = sum(node.finding.is_unchecked for node in found.nodes)
    denies_quorum = any(node.responds for node in found.nodes)
    return quorum.is_majority(unchecked, len(found.nodes)) and not denies_quorum


def _list_unreachable_nodes(found: ClusterStatus) -> tuple[str, ...]:
    """Return the nodes that show no sign of life, in the order in which the summary lists unreachable hosts."""
    return tuple(sorted(node.name for node in found.nodes if node.finding is NodeFinding.SILENT))


def _list_down_members(found: ClusterStatus) -> list[Problem]:
    """Return the problem of unreachable nodes when the remaining nodes may be enough for writes."""
    hosts = _list_unreachable_nodes(found)
    if not hosts:
        return []
    command = build_replace_command(hosts[0], NEW_HOST)
    replacement = Way(f"replace {hosts[0]}", command, condition=Condition(When.BEYOND_REPAIR, hosts))
    verb = "is" if len(hosts) == 1 else "are"
    message = f"{len(hosts)} of {len(found.nodes)} production nodes {verb} down or unreachable."
    return [build_work(Kind.MEMBER_DOWN, Severity.NO_MARGIN, hosts, message, [build_restart_way(hosts), replacement])]


def _describe_lost_quorum(found: ClusterStatus) -> Problem:
    """Return the problem of a cluster in which no node can write."""
    total = len(found.nodes)
    responding = [node for node in found.nodes if node.responds]
    if quorum.is_majority(len(responding), total):
        message = f"{len(responding)} of {total} nodes are responding, but the database has no global quorum."
        first = responding[0]
        check = Way(f"on {first.name}, check nodetool status and the database pods", shell=list_pod_commands(first))
        return build_work(Kind.NODE_FAULT, Severity.NO_SERVICE, (), message, check, [_KEEP_NODES])

    cautions = [_KEEP_NODES]
    if found.working(READ_ONLY):
        cautions.append("Leave the read-only data centre running, so that clients can still read.")
    elif any(node.works != DOWN for node in responding):
        cautions.append("Leave the responding nodes running, in case clients are still able to read.")
    hosts = _list_unreachable_nodes(found)
    preview = AnsibleCommand("fail_over", {"dsm_confirm": HOST}, check=True)
    ways = [Way(condition=Condition(When.STAYS_DOWN, hosts), preview=preview)]
    state = f"{len(responding)} of {total} production nodes are known to be handling requests"
    if hosts:
        ways.insert(0, build_restart_way(hosts))
        is_certain = all(node.works == DOWN for node in found.nodes if node.name in hosts)
        state = f"{len(hosts)} of {total} production nodes are {'down' if is_certain else 'down or unreachable'}"
    return build_work(
        Kind.OUTAGE, Severity.NO_SERVICE, hosts, f"{state}; writes require {found.needed}.", ways, cautions
    )


# -- data centre labels ------------------------------------------------------------------------------------------------


def _list_changed_labels(found: ClusterStatus) -> list[Problem]:
    """Return the problem of databases that cannot start because their nodes were relabelled."""
    listed = [node for node in found.nodes if not node.finding.is_unlisted]
    stopped = [node for node in listed if node.mislabelled and node.code.startswith("D")]
    if not stopped:
        return []
    commands = tuple(
        shlex.join(["kubectl", "label", "node", *nodes, f"datacenter={datacenter}", "--overwrite"])
        for datacenter, nodes in group_by_key((node.ring, node.kube) for node in stopped).items()
    )
    message = f"The database on {format_node_names(stopped)} cannot start, because its data centre label was changed."
    return [build_fault(stopped, message, Way("on a member, restore the label", shell=commands))]


def _list_missing_labels(found: ClusterStatus) -> list[Problem]:
    """Return a problem if missing or late data centre labels prevent a responding node from serving reads."""
    message = _explain_missing_reads(found.nodes)
    if not message:
        return []
    label = "when writes work again, label the nodes with label_datacenters"
    return [build_work(Kind.NODE_FAULT, Severity.CHORE, (), message, label)]


def _explain_missing_reads(nodes: t.Sequence[NodeStatus]) -> str:
    if all(node.works in (READ_ONLY, LIKELY) for node in nodes if node.responds):
        return ""
    unlabelled = [node for node in nodes if node.label == ""]
    if len(unlabelled) == len(nodes):
        return "Read-only mode is unavailable: no node has a data centre label."
    if unlabelled:
        return f"{format_nodes_with_verb(unlabelled, 'has', 'have')} no data centre label, which read-only mode needs."
    if late := [node for node in nodes if node.mislabelled]:
        return (
            "The labels were set too late for read-only mode: the databases are already running in another data centre "
            f"({format_node_names(late)})."
        )
    return ""
