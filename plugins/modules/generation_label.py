#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: generation_label
short_description: (Private) Label a generation
version_added: 0.2.0
description:
  - Runs on a member. Sets the Kubernetes label C(kmsops-generation) on the cluster's nodes, so that production can be
    identified even if the store's event log is lost or outdated. The cluster with the highest number is production.
  - Nodes that joined only to be prepared as DR nodes have the label C(kmsops-guest) instead.
  - If Kubernetes rejects a label, the module only issues a warning.
notes:
  - O(appliance) has no effect on this module. The option is accepted so that C(module_defaults) can set it for the
    whole action group.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.appliance
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.node_group
  - kmsops.fortanix_dsm.node.read_back
  - kmsops.fortanix_dsm.kubeconfig
options:
  generations:
    description:
      - The generations in the event log, as returned by M(kmsops.fortanix_dsm.ledger). Each node is labelled with its
        cluster's number, unless it already has a higher number. If the cluster is not in the list, only O(adopted)
        nodes are labelled.
    type: list
    elements: dict
    default: []
  guests:
    description:
      - Nodes that, according to the event log, joined only to be prepared as DR nodes. They are not given a number.
    type: list
    elements: str
    default: []
  adopted:
    description:
      - Nodes that will remain members, even if they joined to be prepared as DR nodes. They are given the same number
        as the other nodes, and their C(kmsops-guest) label is removed.
    type: list
    elements: str
    default: []
  timeout:
    default: 20
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

import typing as t

from ..module_utils._base import module, names
from ..module_utils._base.errors import DsmError
from ..module_utils._cluster import cluster_model
from ..module_utils._cluster.cluster_reader import ClusterReader
from ..module_utils._cluster.local_node import read_cluster_fingerprint
from ..module_utils._lifecycle.read_back import run_and_read_back


class NodeLabels(t.NamedTuple):
    """This collection's labels on one node. None means unknown."""

    generation: int | None
    guest: bool | None


def is_among(node: cluster_model.Member, given: t.Iterable[str]) -> bool:
    """Return whether any of the names matches this node."""
    return any(names.may_be_same_node(node.name, name) for name in given)


def plan_node_labels(
    params: t.Mapping[str, t.Any], fingerprint: str | None, nodes: list[cluster_model.Member]
) -> dict[str, NodeLabels]:
    """Return the labels that each node of the cluster with this fingerprint should have."""
    recorded = [
        entry.get("generation") or 0 for entry in params["generations"] if entry.get("fingerprint") == fingerprint
    ]
    # An old copy of the event log may be behind the nodes' labels.
    labelled = [node.generation or 0 for node in nodes]
    number = max(recorded + labelled, default=0)
    of_a_member = NodeLabels(number, guest=False) if number else NodeLabels(None, None)
    wanted = {}
    for node in nodes:
        is_guest = node.guest or is_among(node, params["guests"])
        belongs_to_production = is_among(node, params["adopted"]) or (bool(recorded) and not is_guest)
        wanted[node.name] = of_a_member if belongs_to_production else NodeLabels(node.generation, node.guest)
    return wanted


def relabel_node(reader: ClusterReader, node: cluster_model.Member, generation: int | None) -> None:
    """Label a node as a member of this generation, and remove its guest label."""
    if node.guest:
        reader.label(node.name, cluster_model.GUEST_LABEL, None)
    if generation and node.generation != generation:
        reader.label(node.name, cluster_model.GENERATION_LABEL, str(generation))


def label_generation(context: module.ModuleContext) -> module.ModuleOutcome:
    params = context.params
    reader = ClusterReader(context.runner, params["kubeconfig"], params["timeout"])
    before = {}
    after = {}
    try:
        fingerprint = read_cluster_fingerprint(params["kubeconfig"])
        nodes = reader.nodes()
        wanted = plan_node_labels(params, fingerprint, nodes)
        for node in nodes:
            before[node.name] = NodeLabels(node.generation, node.guest)._asdict()
            after[node.name] = wanted[node.name]._asdict()
            if before[node.name] != after[node.name] and not context.check_mode:
                relabel_node(reader, node, wanted[node.name].generation)
    except DsmError as error:
        context.warn(f"The nodes were not labelled with production's generation: {error.message} {error.remedy}")
        return module.ModuleOutcome(bool(context.runner.actions))
    return module.ModuleOutcome(before != after, before, after)


def main() -> None:
    spec = module.build_kubeconfig_spec(20.0)
    spec.update(module.build_appliance_spec())
    for option, elements in (("generations", "dict"), ("guests", "str"), ("adopted", "str")):
        spec[option] = {"type": "list", "elements": elements, "default": []}
    run_and_read_back(spec, label_generation)


if __name__ == "__main__":
    main()
