#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_remove
short_description: Run sdkms-cluster remove
version_added: 0.1.0
description:
  - Runs C(sdkms-cluster remove --node NODE) on one of the remaining nodes.
  - The module refuses to run unless enough of the remaining nodes are up to form a quorum, at the cluster size both
    before and after the removal. Every other node that is down must be listed in O(also_dead).
  - If M(kmsops.fortanix_dsm.plan) has planned this removal as the next step in the same run, and the departing node is
    up, that node counts towards the quorum before the removal.
  - Do not remove nodes just because the quorum is lost. They rejoin automatically when they boot.
  - The module completes an interrupted removal, in which the node is missing from Kubernetes but is still in the
    database ring, or vice versa.
  - The result is determined from the state of the cluster, not from the output of the vendor's command.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.appliance
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.node_group
  - kmsops.fortanix_dsm.kubeconfig
  - kmsops.fortanix_dsm.confirmed
  - kmsops.fortanix_dsm.confirmed.extra_args
  - kmsops.fortanix_dsm.accept
options:
  node:
    description:
      - Name of the node to remove. The domain can be omitted if the name remains unambiguous.
      - If no node has this name, it counts as already removed only if the name is known from the event log or from
        other members queried in this play, or if the node was removed from this host. Any other name is refused with
        V(NODE_NAME_UNKNOWN), which can be overridden.
    type: str
    required: true
  also_dead:
    description:
      - Names of other nodes that are permanently lost.
    type: list
    elements: str
    default: []
  minimum_size:
    description:
      - Minimum number of nodes that must remain after a healthy node is removed. Otherwise, the module refuses with
        V(BELOW_MINIMUM), which can be overridden. The limit does not apply to a node that is down.
    type: int
    default: 3
  confirm:
    description:
      - Hostname of the remaining node on which the module runs, exactly as C(hostname) prints it there.
  observations:
    description:
      - State reported by other hosts in this play. The module's action plugin sets it. Do not set this option in a
        task.
    type: dict
  timeout:
    default: 1800
seealso:
  - module: kmsops.fortanix_dsm.cluster_join
  - module: kmsops.fortanix_dsm.cluster_reset
  - module: kmsops.fortanix_dsm.cluster_create
"""

EXAMPLES = r"""
- name: Remove the DR node
  kmsops.fortanix_dsm.cluster_remove:
    node: oor-dsm1
    confirm: fra-dsm1
  delegate_to: fra-dsm1
"""

RETURN = r"""
state:
  description: V(removed), or V(absent) if there was nothing to remove.
  returned: success
  type: str
node:
  description: The node before its removal, as reported by the cluster. Null if it was absent.
  returned: success
  type: dict
cluster:
  description: State of the cluster after the removal (in check mode, the current state).
  returned: success
  type: dict
accepted:
  description: Refusals that were overridden with O(accept).
  returned: success
  type: list
  elements: dict
"""

from ..module_utils._base import module
from ..module_utils._lifecycle import remove


def main() -> None:
    spec = dict(
        module.build_kubeconfig_spec(1800.0),
        node={"type": "str", "required": True},
        also_dead={"type": "list", "elements": "str", "default": []},
        minimum_size={"type": "int", "default": 3},
        extra_args={"type": "list", "elements": "str", "default": []},
        observations={"type": "dict"},
        **module.build_confirm_spec(),
        **module.build_accept_spec(),
        **module.build_appliance_spec(),
    )
    module.run_module(spec, remove.remove_node)


if __name__ == "__main__":
    main()
