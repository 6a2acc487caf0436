# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Says what is wrong with nodes that are not simply down, and what helps. Starting them does not. Pure."""

from __future__ import annotations

import shlex
import typing as t

from ...module_utils._base.output.playbook_commands import command
from .layout_report import some
from .status import Finding, Node

WAIT = command("recover_nodes")


class Advice(t.NamedTuple):
    """A cause and the next step, both as whole sentences."""

    cause: str
    following: str


def joined(parts: t.Sequence[Advice]) -> Advice:
    """Return the causes as one text, and the next steps as another."""
    causes = [part.cause for part in parts if part.cause]
    steps = dict.fromkeys(part.following for part in parts if part.following)
    return Advice(" ".join(causes), " ".join(steps))


def named(nodes: t.Sequence[Node]) -> str:
    """Return the names of nodes for a sentence."""
    return some([node.name for node in nodes], "and")


def subject(nodes: t.Sequence[Node], of_one: str, of_several: str) -> str:
    """Return the names of nodes, followed by the words that fit their number."""
    return f"{named(nodes)} {of_one if len(nodes) == 1 else of_several}"


def explained(nodes: t.Sequence[Node]) -> list[Advice]:
    """Return the advice for each finding that these nodes have, except for silence."""
    found = []
    for finding, explain in _EXPLANATIONS.items():
        if alike := [node for node in nodes if node.finding is finding]:
            found.append(explain(alike))
    return found


def _pods(node: Node) -> str:
    """Return the command that lists the pods of a node."""
    on_this_node = ["--field-selector", f"spec.nodeName={node.kube}"] if node.kube else []
    return shlex.join(["kubectl", "get", "pods", "--all-namespaces", "-o", "wide", *on_this_node])


def _database_down(nodes: t.Sequence[Node]) -> Advice:
    first = nodes[0]
    look = _pods(first)
    if pod := first.database_pod:
        look = shlex.join(["kubectl", "logs", "--namespace", pod.namespace, pod.name, "--tail=50"])
    return Advice(
        f"{subject(nodes, 'is up, but its database is', 'are up, but their databases are')} down.",
        f"On {first.name}, see why its database is down ({look}). If it is only starting, wait for it: {WAIT}.",
    )


def _service_fails(nodes: t.Sequence[Node]) -> Advice:
    first = nodes[0]
    return Advice(
        f"{subject(nodes, 'does not work, although the host is', 'do not work, although the hosts are')} up.",
        f"See why the DSM pod on {first.name} is not ready ({_pods(first)}).",
    )


def _api_silent(nodes: t.Sequence[Node]) -> Advice:
    first = nodes[0]
    return Advice(
        f"{subject(nodes, 'is up, but its', 'are up, but their')} API cannot be reached.",
        f"Check dsm_address of {named(nodes)}, the firewall, and the pods ({_pods(first)}).",
    )


def _not_trusted(nodes: t.Sequence[Node]) -> Advice:
    first = nodes[0]
    return Advice(
        f"{subject(nodes, 'responds, but is', 'respond, but are')} not trusted: {first.problem.rstrip('.')}.",
        first.remedy or "Check the certificate of the DSM API.",
    )


def _not_listed(nodes: t.Sequence[Node]) -> Advice:
    cause = f"{subject(nodes, 'is a member', 'are members')} of the cluster, but not in the inventory."
    if down := [node for node in nodes if node.code.startswith("D")]:
        cause += f" The database is down on {named(down)}."
    return Advice(cause, f"Add {named(nodes)} to dsm_nodes in the inventory, then run cluster_status again.")


def _guests(nodes: t.Sequence[Node]) -> Advice:
    """The planner has the next step, because it knows the names in the inventory."""
    return Advice(f"{subject(nodes, 'has joined as a DR node', 'have joined as DR nodes')}, and not left again.", "")


def _no_address(nodes: t.Sequence[Node]) -> Advice:
    return Advice(
        f"{named(nodes)} could not be checked: dsm_address is missing, or points to other nodes as well.",
        f"Set dsm_address of {named(nodes)} to an address that only this node has.",
    )


def _unclear(nodes: t.Sequence[Node]) -> Advice:
    return Advice(
        f"The responses of {named(nodes)} do not show whether DSM works there.",
        f"Check that dsm_address of {named(nodes)} points to the node itself, then run cluster_status again.",
    )


#: What is broken comes before what could not be checked.
_EXPLANATIONS: dict[Finding, t.Callable[[t.Sequence[Node]], Advice]] = {
    Finding.DATABASE_DOWN: _database_down,
    Finding.SERVICE_FAILS: _service_fails,
    Finding.API_SILENT: _api_silent,
    Finding.NOT_TRUSTED: _not_trusted,
    Finding.NOT_LISTED: _not_listed,
    Finding.GUEST: _guests,
    Finding.NO_ADDRESS: _no_address,
    Finding.UNCLEAR: _unclear,
}
