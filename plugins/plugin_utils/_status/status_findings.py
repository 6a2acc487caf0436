# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lists the problems of nodes that are not simply down. No side effects."""

from __future__ import annotations

import shlex
import typing as t

from ...module_utils._base.output.playbook_commands import build_command
from ...module_utils._base.problems import Fix, Problem, Way
from ...module_utils._base.severity import Severity
from .._plan.next_steps.work import Kind
from .layout_report import format_name_list
from .status import NodeFinding, NodeStatus

WAIT_FOR_NODES = Way("then wait for the nodes to rejoin", build_command("recover_nodes"))


def build_fault(nodes: t.Sequence[NodeStatus], message: str, ways: Fix = ()) -> Problem:
    """Return a problem that only the health checks can detect."""
    subject = ",".join(node.name for node in nodes)
    return Problem(Kind.NODE_FAULT.value, message, ways, subject=subject, severity=Severity.NO_MARGIN)


def format_node_names(nodes: t.Sequence[NodeStatus]) -> str:
    """Return the names of nodes for use in a sentence."""
    return format_name_list([node.name for node in nodes], "and")


def format_nodes_with_verb(nodes: t.Sequence[NodeStatus], singular: str, plural: str) -> str:
    """Return the nodes' names, followed by the singular or plural verb phrase."""
    return f"{format_node_names(nodes)} {singular if len(nodes) == 1 else plural}"


def format_datacenters(nodes: t.Sequence[NodeStatus]) -> str:
    """Return the nodes' data centres. A node whose data centre is unknown is listed by name."""
    return format_name_list(list(dict.fromkeys(node.datacenter or node.name for node in nodes)), "and")


def list_node_faults(nodes: t.Sequence[NodeStatus]) -> list[Problem]:
    """Return a problem for each kind of finding on these nodes, except unreachability."""
    found = []
    for finding, explain in _EXPLANATIONS.items():
        if alike := [node for node in nodes if node.finding is finding]:
            found.append(explain(alike))
    return found


def list_pod_commands(node: NodeStatus) -> tuple[str, ...]:
    """Return the command that lists a node's pods, unless kubectl is failing, as it does without a quorum."""
    if not node.kube:
        return ()
    selector = f"spec.nodeName={node.kube}"
    return (shlex.join(["kubectl", "get", "pods", "--all-namespaces", "-o", "wide", "--field-selector", selector]),)


def _explain_database_down(nodes: t.Sequence[NodeStatus]) -> Problem:
    first = nodes[0]
    commands = list_pod_commands(first)
    if pod := first.database_pod:
        commands = (shlex.join(["kubectl", "logs", "--namespace", pod.namespace, pod.name, "--tail=50"]),)
    return build_fault(
        nodes,
        f"{format_nodes_with_verb(nodes, 'is up, but its database is', 'are up, but their databases are')} down.",
        [Way(f"on {first.name}, find out why the database is down", shell=commands), WAIT_FOR_NODES],
    )


def _explain_failing_service(nodes: t.Sequence[NodeStatus]) -> Problem:
    first = nodes[0]
    return build_fault(
        nodes,
        f"{format_nodes_with_verb(nodes, 'is', 'are')} up, but DSM is not working there.",
        Way(f"on {first.name}, find out why the DSM pod is not ready", shell=list_pod_commands(first)),
    )


def _explain_silent_api(nodes: t.Sequence[NodeStatus]) -> Problem:
    check = f"check dsm_address for {format_node_names(nodes)}, the firewall and the pods"
    return build_fault(
        nodes,
        f"{format_nodes_with_verb(nodes, 'is up, but its', 'are up, but their')} API is unreachable.",
        Way(check, shell=list_pod_commands(nodes[0])),
    )


def _explain_untrusted_certificate(nodes: t.Sequence[NodeStatus]) -> Problem:
    first = nodes[0]
    return build_fault(
        nodes,
        f"{format_nodes_with_verb(nodes, 'is', 'are')} responding, but not trusted: {first.problem.rstrip('.')}.",
        first.remedy or "check the DSM API's certificate",
    )


def _explain_unlisted_members(nodes: t.Sequence[NodeStatus]) -> Problem:
    message = f"{format_nodes_with_verb(nodes, 'is', 'are')} in the cluster, but not in the inventory."
    if down := [node for node in nodes if node.code.startswith("D")]:
        message += f" The database is down on {format_node_names(down)}."
    names = ", ".join(node.name for node in nodes)
    return build_fault(nodes, message, f"add {names} to dsm_nodes in the inventory, then rerun cluster_status")


def _explain_guests(nodes: t.Sequence[NodeStatus]) -> Problem:
    """Report temporary members without a next step.

    The site's list supplies that step, as it has the inventory names.
    """
    subject = format_nodes_with_verb(nodes, "joined as a DR node and has", "joined as DR nodes and have")
    return build_fault(nodes, f"{subject} not left the cluster yet.")


def _explain_missing_address(nodes: t.Sequence[NodeStatus]) -> Problem:
    return build_fault(
        nodes,
        f"{format_node_names(nodes)} could not be checked: dsm_address is missing or also points to other nodes.",
        f"give {format_node_names(nodes)} a dsm_address that no other node has",
    )


def _explain_unclear_responses(nodes: t.Sequence[NodeStatus]) -> Problem:
    return build_fault(
        nodes,
        f"The responses from {format_node_names(nodes)} do not show whether DSM is working.",
        f"check that dsm_address for {format_node_names(nodes)} points to the node itself, then rerun cluster_status",
    )


#: Faults come before nodes that could not be checked.
_EXPLANATIONS: dict[NodeFinding, t.Callable[[t.Sequence[NodeStatus]], Problem]] = {
    NodeFinding.DATABASE_DOWN: _explain_database_down,
    NodeFinding.SERVICE_FAILS: _explain_failing_service,
    NodeFinding.API_SILENT: _explain_silent_api,
    NodeFinding.NOT_TRUSTED: _explain_untrusted_certificate,
    NodeFinding.NOT_LISTED: _explain_unlisted_members,
    NodeFinding.GUEST: _explain_guests,
    NodeFinding.NO_ADDRESS: _explain_missing_address,
    NodeFinding.UNCLEAR: _explain_unclear_responses,
}
