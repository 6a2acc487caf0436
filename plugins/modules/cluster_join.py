#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_join
short_description: Run sdkms-cluster join
version_added: 0.1.0
description:
  - Runs C(sdkms-cluster join --peer=PEER --token=TOKEN) on the joining node.
  - A clean node joins the cluster. An existing member is left unchanged, and a member of another cluster is refused.
  - The vendor's command runs as a detached operation, and keeps running if the connection or the controller fails. A
    second run of this module attaches to the command instead of starting it again.
  - A join that is waiting for manual approval is reported as V(awaiting_approval) rather than as a failure. Rerun the
    module to continue.
  - The result is determined from the state of the cluster, not from the output of the command. If the command fails,
    the join counts only if the node's own pods become ready within two minutes.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.appliance
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.node_group
  - kmsops.fortanix_dsm.kubeconfig
  - kmsops.fortanix_dsm.confirmed
  - kmsops.fortanix_dsm.confirmed.extra_args
  - kmsops.fortanix_dsm.accept
  - kmsops.fortanix_dsm.node
options:
  peer:
    description:
      - Address of a member.
    type: str
    required: true
  token:
    description:
      - The join token, from M(kmsops.fortanix_dsm.join_token). It does not appear in results or records, but it is
        visible in the process list of this node while the vendor's command is running.
      - Can be omitted in check mode, where a new token does not exist yet.
    type: str
  token_expires:
    description:
      - When the token expires (UTC), as returned by M(kmsops.fortanix_dsm.join_token). If the token has expired
        according to this host's clock, the module refuses with V(TOKEN_EXPIRED), which can be overridden. Not checked
        if omitted.
    type: str
  members:
    description:
      - Names and addresses of the cluster nodes, as returned by M(kmsops.fortanix_dsm.cluster_info) on a member. If
        O(peer) is not in the list, the module refuses with V(PEER_NOT_MEMBER), which can be overridden. Not checked if
        empty.
    type: list
    elements: str
    default: []
  node_name:
    description:
      - Name of this node in the cluster. Defaults to its hostname.
    type: str
  confirm:
    description:
      - Hostname of the machine to act on, exactly as C(hostname) prints it there. Not checked if omitted.
    required: false
  datacenter:
    description:
      - Data centre label of this node. A warning is issued if its database started in another data centre.
    type: str
  own_version:
    description:
      - This node's DSM version, if known, or the output of a command that prints it.
    type: str
  cluster_version:
    description:
      - The cluster's DSM version, if known. A version mismatch is refused with V(VERSION), which can be overridden.
    type: str
  peer_ports:
    description:
      - Ports to test on the peer. At least one must be open.
    type: list
    elements: int
    default: [6443, 443]
  approval_pattern:
    description:
      - Regular expression that matches the vendor command's output when the join is waiting for approval.
    type: str
    default: (?i)approv|pending
  trial:
    description:
      - The marker returned by M(kmsops.fortanix_dsm.cluster_create), if this node is joining a rehearsal or a restored
        cluster. The marker is copied to the node. Without it, the node cannot be reset with C(own_trial) later.
    type: dict
  serving:
    description:
      - Whether the node's pods must be ready. They cannot become ready until the node's data centre holds copies of the
        data. If the vendor's command fails, the pods must be ready regardless of this option.
    type: bool
    default: true
    version_added: 0.2.0
  guest:
    description:
      - Whether this node is joining only to be prepared as a DR node. If so, it has the Kubernetes label
        C(kmsops-guest) until it is removed or joins without this option.
    type: bool
    default: false
    version_added: 0.2.0
  wait:
    description:
      - Whether to wait until the node is a member. If V(false), the module returns as soon as the operation has
        started.
    type: bool
    default: true
  watch:
    description:
      - Only monitor a join that an earlier task started with O(wait=false), and fail if its command has failed. If the
        join has ended because it was not yet approved, it is restarted.
    type: bool
    default: false
    version_added: 0.2.0
  timeout:
    default: 3600
seealso:
  - module: kmsops.fortanix_dsm.cluster_remove
  - module: kmsops.fortanix_dsm.cluster_reset
  - module: kmsops.fortanix_dsm.cluster_create
  - module: kmsops.fortanix_dsm.join_token
"""

EXAMPLES = r"""
# Only the result of join_token contains the token, so only that task needs no_log.
- name: Get a token from a member
  kmsops.fortanix_dsm.join_token:
  delegate_to: fra-dsm1
  register: join
  no_log: true

- name: Start the join, so that the next task can label the node
  kmsops.fortanix_dsm.cluster_join:
    peer: 192.0.2.11
    token: "{{ join.token }}"
    wait: false

- name: Wait until the node is a member
  kmsops.fortanix_dsm.cluster_join:
    peer: 192.0.2.11
    token: "{{ join.token }}"
    timeout: 7200
  register: joined
"""

RETURN = r"""
state:
  description: V(joining), V(awaiting_approval) or V(member). Check mode predicts V(member).
  returned: success
  type: str
joined_at:
  description: Time at which the node appeared in the cluster (UTC).
  returned: RV(state) is V(member)
  type: str
  sample: "2026-11-22T01:02:03Z"
version:
  description: Value of O(cluster_version).
  returned: success
  type: str
fingerprint:
  description: SHA-256 of the public key of the cluster's Kubernetes CA.
  returned: RV(state) is V(member)
  type: str
node:
  description: The node, as reported by the cluster.
  returned: RV(state) is V(member)
  type: dict
vendor_words:
  description: The last lines of the vendor command's output, with the token removed.
  returned: RV(state) is V(awaiting_approval)
  type: str
host:
  description: Identity of this node.
  returned: success
  type: dict
accepted:
  description: Refusals that were overridden with O(accept).
  returned: success
  type: list
  elements: dict
"""

from ..module_utils._base import module
from ..module_utils._cluster import local_node
from ..module_utils._lifecycle import join


def main() -> None:
    spec = dict(
        module.build_kubeconfig_spec(3600.0),
        **dict(module.build_confirm_spec(), confirm={"type": "str"}),
        peer={"type": "str", "required": True},
        token={"type": "str", "no_log": True},
        token_expires={"type": "str", "no_log": False},
        members={"type": "list", "elements": "str", "default": []},
        node_name={"type": "str"},
        datacenter={"type": "str"},
        own_version={"type": "str"},
        cluster_version={"type": "str"},
        peer_ports={"type": "list", "elements": "int", "default": [6443, 443]},
        approval_pattern={"type": "str", "default": "(?i)approv|pending"},
        trial={"type": "dict"},
        serving={"type": "bool", "default": True},
        guest={"type": "bool", "default": False},
        extra_args={"type": "list", "elements": "str", "default": []},
        wait={"type": "bool", "default": True},
        watch={"type": "bool", "default": False},
        **module.build_accept_spec(),
        **module.build_appliance_spec(),
        **local_node.build_state_paths_spec(),
    )
    module.run_module(spec, join.join_cluster)


if __name__ == "__main__":
    main()
