# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lists the work items that arise from the health checks of production's nodes. No side effects."""

from __future__ import annotations

import shlex
import typing as t

from ...module_utils._base.harm import Harm
from ...module_utils._base.manual_steps import Condition, When
from ...module_utils._base.output.playbook_commands import HOST, AnsibleCommand
from ...module_utils._base.problems import Way
from ...module_utils._cluster import quorum
from ...module_utils._plan.next_steps.common_ways import NEW_HOST, build_replace_command
from ...module_utils._plan.next_steps.outages import build_restart_way
from ...module_utils._plan.next_steps.work import Kind, Work, sort_by_harm
from .layout_report import format_name_list
from .status import CONTROLLER, DEGRADED, DOWN, FULL, LIKELY, READ_ONLY, UNKNOWN, ClusterStatus, NodeFinding, NodeStatus
from .status_findings import (
    build_fault,
    format_datacenters,
    format_node_names,
    format_nodes_with_verb,
    list_node_faults,
)

_KEEP_NODES = "Do not remove any nodes."
_CHECK_CONNECTION = "check this controller's network connection, including any VPN"


def list_node_work(found: ClusterStatus) -> list[Work]:
    """Return a cluster's work items, sorted by harm. The list is empty if all nodes are healthy."""
    faults = [*_list_changed_labels(found), *_list_state_work(found)]
    if found.state not in (FULL, DEGRADED):
        faults = [work._replace(harm=min(work.harm, Harm.NO_SERVICE)) for work in faults]
        faults += _list_missing_labels(found)
    return sort_by_harm([*_list_connection_work(found), *faults])


def _list_connection_work(found: ClusterStatus) -> list[Work]:
    """Return a work item if the querying host's own network may be down, which would make other advice unreliable."""
    if found.nothing_responds:
        work = build_fault("", _CHECK_CONNECTION)
    elif found.cut_off == CONTROLLER:
        work = build_fault("This controller has no connection to the nodes.", _CHECK_CONNECTION)
    elif found.cut_off:
        work = build_fault(f"{found.cut_off} has no connection to the nodes.", f"check {found.cut_off}'s network")
    else:
        return []
    return [work._replace(kind=Kind.OWN_CONNECTION, harm=Harm.NO_SERVICE)]


def _list_state_work(found: ClusterStatus) -> list[Work]:
    if found.state == FULL:
        return _list_healthy_cluster_work(found)
    if found.state == DEGRADED:
        return _list_degraded_cluster_work(found)
    if found.state == UNKNOWN and found.problems:
        return [build_fault(f"{found.problems[0].rstrip('.')}.", "fix this error, then rerun cluster_status")]
    if _may_have_quorum(found):
        return [*list_node_faults(found.nodes), *_list_down_members(found)]
    return [*list_node_faults(found.nodes), _build_lost_quorum_work(found)]


def _list_healthy_cluster_work(found: ClusterStatus) -> list[Work]:
    items = []
    unheard = sorted({place for node in found.nodes for place in node.unheard})
    if unheard and not found.cut_off:
        places = format_name_list(unheard, "and")
        items.append(build_fault(f"Some nodes are unreachable from {places}.", f"check the network from {places}"))
    if distrusted := [node for node in found.nodes if node.problem]:
        finding = f"Not all hosts trust {format_node_names(distrusted)}: {distrusted[0].problem.rstrip('.')}."
        items.append(build_fault(finding, distrusted[0].remedy))
    return items


def _list_degraded_cluster_work(found: ClusterStatus) -> list[Work]:
    """Return the work items for a cluster that accepts writes, but has nodes or replicas that are not working."""
    items = [*list_node_faults(found.nodes), *_list_down_members(found)]
    without_quorum = [
        node for node in found.nodes if node.responds and node.works != FULL and node.finding is NodeFinding.NONE
    ]
    if without_quorum:
        finding = (
            f"{format_datacenters(without_quorum)} has no global quorum, but the other nodes do: "
            "the network between them is down."
        )
        split = build_fault(finding, "repair the network between the data centres", waits=True)
        return [split._replace(cautions=(_KEEP_NODES,)), *items]
    if not items:
        finding = "All nodes are responding, but some database replicas are not."
        return [build_fault(finding, "check the database with nodetool status", waits=True)]
    *others, last = items
    return [*others, last._replace(findings=(*last.findings, *_describe_failure_margin(found)))]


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


def _list_unreachable_nodes(found: ClusterStatus) -> list[NodeStatus]:
    return [node for node in found.nodes if node.finding is NodeFinding.SILENT]


def _list_down_members(found: ClusterStatus) -> list[Work]:
    """Return the work item for unreachable nodes when the remaining nodes may be enough for writes."""
    unreachable = _list_unreachable_nodes(found)
    if not unreachable:
        return []
    hosts = tuple(node.name for node in unreachable)
    command = build_replace_command(hosts[0], NEW_HOST)
    replace = Way(condition=Condition(When.BEYOND_REPAIR, hosts), command=command, text=f"replace {hosts[0]}")
    finding = f"{format_nodes_with_verb(unreachable, 'is', 'are')} down or unreachable."
    return [Work(Kind.MEMBER_DOWN, Harm.NO_MARGIN, hosts, (finding,), (build_restart_way(hosts), replace))]


def _build_lost_quorum_work(found: ClusterStatus) -> Work:
    """Return the work item for a cluster in which no node can write."""
    total = len(found.nodes)
    responding = sum(node.responds for node in found.nodes)
    if quorum.is_majority(responding, total):
        finding = f"{responding} of {total} nodes are responding, but the database has no global quorum."
        check = build_fault(finding, "check the database with kubectl get pods -o wide and nodetool status")
        return check._replace(cautions=(_KEEP_NODES,))

    cautions = [_KEEP_NODES]
    if found.working(READ_ONLY, LIKELY):
        cautions.append("Leave the read-only data centre running, so that clients can still read.")
    unreachable = _list_unreachable_nodes(found)
    hosts = tuple(node.name for node in unreachable)
    preview = AnsibleCommand("fail_over", {"dsm_confirm": HOST}, check=True)
    ways = [Way(condition=Condition(When.STAYS_DOWN, hosts), preview=preview)]
    state = f"{responding} of {total} production nodes are known to be handling requests"
    if unreachable:
        ways.insert(0, build_restart_way(hosts))
        is_certain = all(node.works == DOWN for node in unreachable)
        state = f"{len(unreachable)} of {total} production nodes are {'down' if is_certain else 'down or unreachable'}"
    finding = f"{state}; writes require {found.needed}."
    return Work(Kind.OUTAGE, Harm.NO_SERVICE, hosts, (finding,), tuple(ways), tuple(cautions))


# -- data centre labels ------------------------------------------------------------------------------------------------


def _list_changed_labels(found: ClusterStatus) -> list[Work]:
    """Return the work item for databases that cannot start because their nodes were relabelled."""
    listed = [node for node in found.nodes if not node.finding.is_unlisted]
    stopped = [node for node in listed if node.mislabelled and node.code.startswith("D")]
    if not stopped:
        return []
    by_datacenter: dict[str, list[str]] = {}
    for node in stopped:
        by_datacenter.setdefault(node.ring, []).append(node.kube)
    commands = [
        shlex.join(["kubectl", "label", "node", *nodes, f"datacenter={datacenter}", "--overwrite"])
        for datacenter, nodes in by_datacenter.items()
    ]
    finding = f"The database on {format_node_names(stopped)} cannot start, because its data centre label was changed."
    return [build_fault(finding, "\n".join(["restore the label:", *commands]))]


def _list_missing_labels(found: ClusterStatus) -> list[Work]:
    """Return a work item if missing or late data centre labels prevent a responding node from serving reads."""
    finding = _explain_missing_reads(found.nodes)
    if not finding:
        return []
    label = build_fault(finding, "when writes work again, label the nodes with label_datacenters")
    return [label._replace(harm=Harm.CHORE)]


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
