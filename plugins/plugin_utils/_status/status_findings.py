# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Gives the cause and the next step for nodes that have another problem than being down. Pure."""

from __future__ import annotations

import shlex
import typing as t

from ...module_utils._base.output.playbook_commands import format_command
from .layout_report import format_name_list
from .status import NodeFinding, NodeStatus

WAIT = format_command("recover_nodes")


class StatusAdvice(t.NamedTuple):
    """A cause and the next step, both as whole sentences."""

    cause: str
    following: str


def merge_advice(parts: t.Sequence[StatusAdvice]) -> StatusAdvice:
    """Return the causes as one text, and the next steps as another."""
    causes = [part.cause for part in parts if part.cause]
    steps = dict.fromkeys(part.following for part in parts if part.following)
    return StatusAdvice(" ".join(causes), " ".join(steps))


def format_node_names(nodes: t.Sequence[NodeStatus]) -> str:
    """Return the names of nodes for a sentence."""
    return format_name_list([node.name for node in nodes], "and")


def format_nodes_with_verb(nodes: t.Sequence[NodeStatus], of_one: str, of_several: str) -> str:
    """Return the names of nodes, followed by the words that fit their number."""
    return f"{format_node_names(nodes)} {of_one if len(nodes) == 1 else of_several}"


def explain_node_findings(nodes: t.Sequence[NodeStatus]) -> list[StatusAdvice]:
    """Return the advice for each finding that these nodes have, except for silence."""
    found = []
    for finding, explain in _EXPLANATIONS.items():
        if alike := [node for node in nodes if node.finding is finding]:
            found.append(explain(alike))
    return found


def _format_pods_command(node: NodeStatus) -> str:
    """Return the command that lists the pods of a node."""
    on_this_node = ["--field-selector", f"spec.nodeName={node.kube}"] if node.kube else []
    return shlex.join(["kubectl", "get", "pods", "--all-namespaces", "-o", "wide", *on_this_node])


def _explain_database_down(nodes: t.Sequence[NodeStatus]) -> StatusAdvice:
    first = nodes[0]
    look = _format_pods_command(first)
    if pod := first.database_pod:
        look = shlex.join(["kubectl", "logs", "--namespace", pod.namespace, pod.name, "--tail=50"])
    return StatusAdvice(
        f"{format_nodes_with_verb(nodes, 'is up, but its database is', 'are up, but their databases are')} down.",
        f"On {first.name}, see why its database is down ({look}). If it is only starting, wait for it: {WAIT}.",
    )


def _explain_failing_service(nodes: t.Sequence[NodeStatus]) -> StatusAdvice:
    first = nodes[0]
    return StatusAdvice(
        format_nodes_with_verb(
            nodes, "does not work, although the host is up.", "do not work, although the hosts are up."
        ),
        f"See why the DSM pod on {first.name} is not ready ({_format_pods_command(first)}).",
    )


def _explain_silent_api(nodes: t.Sequence[NodeStatus]) -> StatusAdvice:
    first = nodes[0]
    return StatusAdvice(
        f"{format_nodes_with_verb(nodes, 'is up, but its', 'are up, but their')} API cannot be reached.",
        f"Check dsm_address of {format_node_names(nodes)}, the firewall, and the pods ({_format_pods_command(first)}).",
    )


def _explain_untrusted_certificate(nodes: t.Sequence[NodeStatus]) -> StatusAdvice:
    first = nodes[0]
    return StatusAdvice(
        f"{format_nodes_with_verb(nodes, 'responds, but is', 'respond, but are')} not trusted: "
        f"{first.problem.rstrip('.')}.",
        first.remedy or "Check the certificate of the DSM API.",
    )


def _explain_unlisted_members(nodes: t.Sequence[NodeStatus]) -> StatusAdvice:
    cause = f"{format_nodes_with_verb(nodes, 'is a member', 'are members')} of the cluster, but not in the inventory."
    if down := [node for node in nodes if node.code.startswith("D")]:
        cause += f" The database is down on {format_node_names(down)}."
    return StatusAdvice(
        cause, f"Add {format_node_names(nodes)} to dsm_nodes in the inventory, then run cluster_status again."
    )


def _explain_guests(nodes: t.Sequence[NodeStatus]) -> StatusAdvice:
    """The planner has the next step, because it knows the names in the inventory."""
    return StatusAdvice(
        f"{format_nodes_with_verb(nodes, 'has joined as a DR node', 'have joined as DR nodes')}, and not left again.",
        "",
    )


def _explain_missing_address(nodes: t.Sequence[NodeStatus]) -> StatusAdvice:
    return StatusAdvice(
        f"{format_node_names(nodes)} could not be checked: dsm_address is missing, or points to other nodes as well.",
        f"Set dsm_address of {format_node_names(nodes)} to an address that only this node has.",
    )


def _explain_unclear_responses(nodes: t.Sequence[NodeStatus]) -> StatusAdvice:
    return StatusAdvice(
        f"The responses of {format_node_names(nodes)} do not show whether DSM works there.",
        f"Check that dsm_address of {format_node_names(nodes)} points to the node itself, "
        "then run cluster_status again.",
    )


#: What is broken comes before what could not be checked.
_EXPLANATIONS: dict[NodeFinding, t.Callable[[t.Sequence[NodeStatus]], StatusAdvice]] = {
    NodeFinding.DATABASE_DOWN: _explain_database_down,
    NodeFinding.SERVICE_FAILS: _explain_failing_service,
    NodeFinding.API_SILENT: _explain_silent_api,
    NodeFinding.NOT_TRUSTED: _explain_untrusted_certificate,
    NodeFinding.NOT_LISTED: _explain_unlisted_members,
    NodeFinding.GUEST: _explain_guests,
    NodeFinding.NO_ADDRESS: _explain_missing_address,
    NodeFinding.UNCLEAR: _explain_unclear_responses,
}
