#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_wait_for
short_description: Wait for a DSM cluster state
version_added: 0.1.0
description:
  - Waits until a condition is met, without changing anything. If it is not met in time, the task fails and returns the
    last state.
  - In check mode, the condition is checked only once, because earlier tasks may not have made the expected change.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.appliance
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.node_group
  - kmsops.fortanix_dsm.kubeconfig
  - kmsops.fortanix_dsm.accept
  - kmsops.fortanix_dsm.node.own_api
options:
  condition:
    description:
      - V(node_object) - Kubernetes has a node object for O(node).
      - V(member_ready) - O(node) is ready in Kubernetes and is up and normal in the database ring. Its backend and
        database pods are also ready.
      - V(node_absent) - O(node) is neither in Kubernetes nor in the database ring. The node must have existed before,
        meaning that this task has seen it or it was removed from this host. Any other name is refused with
        V(NODE_NAME_UNKNOWN), which can be overridden.
      - V(ring_normal) - every node (or O(node)) is up and normal in the database ring.
      - V(api_up), V(health_quorum), V(health_all) - this node's API reports that it is healthy at the corresponding
        consistency level. The last two also warn if any node does not hold all data.
      - V(started) - like V(health_quorum), but also met if the API certificate is not trusted, because further waiting
        would not help. If no CA is specified, it behaves like V(ring_normal). New in version 0.2.0.
    type: str
    required: true
    choices: [member_ready, ring_normal, node_absent, node_object, api_up, health_quorum, health_all, started]
  node:
    description:
      - Name or address of the node that the condition applies to. The domain can be omitted if the name remains
        unambiguous.
    type: str
  timeout:
    default: 600
  interval:
    description:
      - Time between checks, in seconds.
    type: float
    default: 3
"""

EXAMPLES = r"""
- name: Wait until the DR node is ready
  kmsops.fortanix_dsm.cluster_wait_for:
    condition: member_ready
    node: oor-dsm1
    timeout: 1800
"""

RETURN = r"""
met:
  description: Whether the condition is met. Always V(true) unless in check mode.
  returned: success
  type: bool
elapsed:
  description: Time spent waiting, in seconds.
  returned: success
  type: float
last_state:
  description: The last observed state of the cluster.
  returned: success
  type: dict
"""

import typing as t

from ..module_utils._api import health
from ..module_utils._base import errors, module
from ..module_utils._cluster import cluster_model, local_node, topology
from ..module_utils._cluster import cluster_reader as _cluster
from ..module_utils._cluster.database import replication

API_HEALTH_CHECKS = {"api_up": "plain", "health_quorum": "quorum", "health_all": "all", "started": "quorum"}
CHOICES = ["member_ready", "ring_normal", "node_absent", "node_object", *API_HEALTH_CHECKS]


def evaluate_condition(context: module.ModuleContext, former: list[frozenset[str]]) -> tuple[bool, t.Any]:
    """Check once whether the condition is met. Return this, and the observed state.

    :param former: names and addresses of each possible former node; a node that is found is added
    """
    condition = context.params["condition"]
    if condition not in API_HEALTH_CHECKS:
        return evaluate_cluster_condition(context, condition, former)
    api = _cluster.build_local_api_client(context.params, context.read_host_identity().addresses)
    if api is None and condition == "started":
        return evaluate_cluster_condition(context, "ring_normal", former)
    if api is None:
        raise errors.Refused(
            "Cannot query the API without a CA to verify its certificate.",
            "API_UNDECLARED",
            "Set dsm_api_ca (module options: ca_path or ca_pem).",
        )
    answer = api.ask_health(API_HEALTH_CHECKS[condition])
    has_started_unverified = condition == "started" and answer.failure in health.NOT_VERIFIED
    return answer.healthy or has_started_unverified, answer.as_dict()


def evaluate_cluster_condition(
    context: module.ModuleContext, condition: str, former: list[frozenset[str]]
) -> tuple[bool, t.Any]:
    """Return whether a condition about Kubernetes and the database ring is met, and the observed state."""
    node = context.params["node"]
    reader = _cluster.build_cluster_reader(context)
    if condition == "node_object":
        found = _cluster.find_named_node(cluster_model.ClusterReading(tuple(reader.nodes()), False), node)
        return found is not None, {"nodes": [found.name] if found else []}
    cluster = reader.read()
    member = _cluster.find_named_node(cluster, node, former) if node else None
    seen = {"node": member.as_dict() if member else None, "ring_known": cluster.ring_known}
    if condition == "ring_normal":
        ring = read_ring_states([member] if node else cluster.members)
        return set(ring.values()) == {"UN"}, dict(seen, ring=ring)
    if member is not None:
        former.append(member.known_as)
    if condition == "node_absent":
        gone = member is None and cluster.ring_known
        if gone:
            reasons = _cluster.check_unknown_node_name(cluster, node, former)
            errors.refuse_unless_accepted(
                reasons, context.params["accept"], "Cannot confirm that this node was removed."
            )
        return gone, seen
    return member is not None and topology.is_member_healthy(member), seen


def read_ring_states(members: t.Iterable[cluster_model.Member | None]) -> dict[str, str | None]:
    """Return each member's state in the database ring, such as ``UN``, or None if it is not in the ring."""
    return {member.name: member.ring.code if member.ring else None for member in members if member}


def warn_of_missing_copies(context: module.ModuleContext) -> None:
    """Warn if some nodes do not hold all data, which can happen after a restore or join even if all nodes respond."""
    reader = _cluster.build_cluster_reader(context, timeout=20)
    try:
        found = replication.check_full_replication(reader.with_replication(reader.read()))
    except errors.DsmError:
        return  # The condition concerns the API only, and the host that checks it may have no access to Kubernetes.
    if found:
        context.warn(f"{found[0]}: {found[1]} Fix: {replication.REMEDIES[found[0]]}.")


def wait_for_condition(context: module.ModuleContext) -> module.ModuleOutcome:
    former = _cluster.list_nodes_removed_here(context.operations)
    if context.check_mode:
        try:
            met, seen = evaluate_condition(context, former)
        except (_cluster.ClusterUnavailable, errors.Unreadable) as error:
            met = False
            seen = {"error_code": error.code, "message": error.message}
        return module.ModuleOutcome(False, met=met, elapsed=0.0, last_state=seen)
    what = " ".join(filter(None, [context.params["condition"], context.params["node"]]))
    elapsed, seen = _cluster.poll_until_met(
        lambda: evaluate_condition(context, former),
        context.params["timeout"],
        context.params["interval"],
        what,
        "See last_state for the unmet conditions.",
    )
    if context.params["condition"] in ("health_all", "health_quorum"):
        warn_of_missing_copies(context)
    return module.ModuleOutcome(False, met=True, elapsed=elapsed, last_state=seen)


def main() -> None:
    spec = dict(
        module.build_kubeconfig_spec(600.0),
        condition={"type": "str", "required": True, "choices": CHOICES},
        node={"type": "str"},
        interval={"type": "float", "default": 3},
    )
    spec.update(module.build_accept_spec())
    spec.update(module.build_appliance_spec())
    spec.update(local_node.build_local_api_spec())
    needs_node = [("condition", name, ["node"]) for name in ("member_ready", "node_absent", "node_object")]
    module.run_module(spec, wait_for_condition, required_if=needs_node)


if __name__ == "__main__":
    main()
