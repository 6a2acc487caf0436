#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: datacenter_label
short_description: Label nodes with their data centres
version_added: 0.1.0
description:
  - Runs on a member. Sets the C(datacenter) Kubernetes label on each node whose label differs from O(labels).
  - DSM requires these labels to enter read-only mode when the global quorum is lost.
  - Changing the label of a node that holds data moves replicas, and therefore requires V(RELABEL) in O(accept).
    Labelling a node for the first time does not require an override.
  - A database refuses to start if its data centre has changed, unless C(-Dcassandra.ignore_dc=true) is set. You should
    therefore label a new node as soon as it appears in Kubernetes, before its database starts. Nodes that were labelled
    too late are returned in RV(late). For nodes that already hold data, use the
    P(kmsops.fortanix_dsm.label_datacenters#role) role.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.appliance
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.node_group
  - kmsops.fortanix_dsm.kubeconfig
  - kmsops.fortanix_dsm.accept
options:
  labels:
    description:
      - Data centre of each node, by node name. All nodes must be listed. The domain can be omitted if the name remains
        unambiguous.
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Label all nodes
  kmsops.fortanix_dsm.datacenter_label:
    labels:
      fra-dsm1: frankfurt
      ams-dsm1: amsterdam
      par-dsm1: paris
      oor-dsm1: madrid
"""

RETURN = r"""
before:
  description: Data centre of each node before the run. Null for an unlabelled node.
  returned: success
  type: dict
after:
  description: Data centre of every node after the run (predicted in check mode).
  returned: success
  type: dict
late:
  description:
    - Nodes whose database had already started in another data centre (LABELLED_LATE), and may refuse to start again.
      The vendor's article "Data Center Labeling" describes how to move them.
  returned: success
  type: list
  elements: str
accepted:
  description: Refusals that were overridden with O(accept).
  returned: success
  type: list
  elements: dict
"""

from ..module_utils._base import errors, module
from ..module_utils._cluster import cluster_model, topology
from ..module_utils._cluster import cluster_reader as _cluster
from ..module_utils._cluster.database import relabelling


def label_datacenters(context: module.ModuleContext) -> module.ModuleOutcome:
    reader = _cluster.build_cluster_reader(context, context.params["timeout"])
    given = context.params["labels"]
    wanted = {str(node): "" if datacenter is None else str(datacenter) for node, datacenter in given.items()}
    cluster = reader.read()
    plan = topology.plan_labels(cluster, wanted)
    accepted = errors.refuse_unless_accepted(
        plan.reasons, context.params["accept"], "The data centres were not labelled.", labels=wanted
    )
    after = plan.after
    if not context.check_mode:
        for node, datacenter in plan.change.items():
            reader.label(node, cluster_model.DATACENTER_LABEL, datacenter, overwrite=node in plan.overwrite)
        if plan.change:
            cluster = reader.read()
            known = [member for member in cluster.members if member.in_kubernetes and member.name in plan.before]
            after = {member.name: member.datacenter for member in known}
    late = topology.list_mislabelled_nodes(cluster)
    if late:
        context.warn(
            f"LABELLED_LATE: the database on {', '.join(late)} had already started in another data centre. It will "
            f"not start again unless {relabelling.IGNORE_DC} is set. Before the node restarts, see "
            f"{relabelling.ARTICLE}"
        )
    return module.ModuleOutcome(
        bool(plan.change),
        plan.before,
        dict(sorted(after.items())),
        late=late,
        accepted=[reason.as_dict() for reason in accepted],
    )


def main() -> None:
    spec = dict(module.build_kubeconfig_spec(), labels={"type": "dict", "required": True})
    spec.update(module.build_accept_spec())
    spec.update(module.build_appliance_spec())
    module.run_module(spec, label_datacenters)


if __name__ == "__main__":
    main()
