#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_info
short_description: Describe a DSM node and its cluster
version_added: 0.1.0
description:
  - Gathers a node's identity, its cluster membership and the state of its cluster. Nodes, pods and labels are read from
    Kubernetes, the ring from the database, and the version and health from the node's API.
  - The result is also cached on the controller for two minutes, as required by the modules that can destroy data
    (M(kmsops.fortanix_dsm.cluster_reset), M(kmsops.fortanix_dsm.cluster_remove), M(kmsops.fortanix_dsm.cluster_create),
    M(kmsops.fortanix_dsm.restore)).
  - The module does not fail if the node is not a cluster member.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.appliance
  - kmsops.fortanix_dsm.attributes.read_only
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.node_group
  - kmsops.fortanix_dsm.kubeconfig
  - kmsops.fortanix_dsm.node
  - kmsops.fortanix_dsm.node.own_api
options:
  timeout:
    description:
      - Time to wait for each response from the control plane, in seconds.
    default: 60
  config_path:
    description:
      - The C(config.yaml) that the cluster was created with, for RV(schedule).
    type: path
    version_added: 0.2.0
  secrets_path:
    description:
      - Private. The path at which operators place production's Kubernetes secrets, for RV(plain_secrets).
    type: path
    version_added: 0.3.0
  staging:
    description:
      - Directory that a backup is copied to before it is restored on this host, for RV(free).
    type: path
    default: /var/lib/kmsops-staging
    version_added: 0.2.0
  version_argv:
    description:
      - Command that prints this host's DSM version, as a list of arguments. Used for RV(release) if the host is not a
        cluster member.
    type: list
    elements: str
    version_added: 0.2.0
"""

EXAMPLES = r"""
- name: Gather the state of every production member, ignoring unreachable ones
  kmsops.fortanix_dsm.cluster_info:
    ca_path: /etc/dsm/ca.pem
    api_host: dsm.example.com
  delegate_to: "{{ member }}"
  loop: "{{ groups['dsm_nodes'] }}"
  loop_control:
    loop_var: member
  ignore_unreachable: true
  register: production
"""

RETURN = r"""
host:
  description: Identity of this node.
  returned: success
  type: dict
  sample:
    name: oor-dsm1
    addresses: ["10.66.9.11"]
    serial: S-0001
    python: "3.8.10"
    on_loopback: []
membership:
  description:
    - V(none) if the node has no cluster state. V(member) if its control plane lists it or its service is healthy.
      V(leftover) if it has cluster state but is not a member. V(unknown) if membership cannot be determined.
    - A member also reports V(leftover) if DSM is down on it and its control plane refuses connections, as it does
      without a quorum. Do not wipe a node because of this value alone.
  returned: success
  type: str
  sample: member
membership_why:
  description: How RV(membership) was determined.
  returned: success
  type: str
  sample: its own control plane lists it
fingerprint:
  description: SHA-256 of the Kubernetes CA's public key on this node, or null.
  returned: success
  type: str
cluster:
  description: State of the cluster as reported by this node. Null if its control plane does not respond.
  returned: success
  type: dict
  contains:
    uid:
      description: UID of the namespace C(kube-system).
      type: str
    fingerprint:
      description: SHA-256 of the Kubernetes CA's public key.
      type: str
    version:
      description: DSM version, or null if the API was not queried.
      type: str
    server_mode:
      description: V(Sgx) or V(Software), or null.
      type: str
    nodes:
      description:
        - Name, addresses, readiness, label, creation time, ring state, host id and pods of every node.
        - C(guest) indicates whether the node joined only to be prepared as a DR node. It is null if unknown.
      type: list
      elements: dict
    ring_known:
      description: Whether the database ring could be read.
      type: bool
    quorum:
      description: Size, quorum and nodes that are up, globally and for each data centre.
      type: dict
    state:
      description: V(full), V(read_only) or V(down), based on the number of nodes that are up.
      type: str
    health:
      description:
        - The three health check responses (V(plain), V(quorum) and V(all)). Empty if the API was not queried.
        - In each response, C(status) is the HTTP status, or null if the API did not respond. In that case, C(failure)
          is the type of failure (for example V(tls)), C(why) is the cause (for example the certificate's expiry date)
          and C(remedy) is the fix.
      type: dict
    copies:
      description: The number of copies of the data, or null if the database does not report it.
      type: int
    thin_spots:
      description: Weak points of the cluster, each with C(code) and C(message).
      type: list
      elements: dict
marker:
  description: The rehearsal or recovery marker that this collection created on this node, or null.
  returned: success
  type: dict
restore:
  description:
    - The last restore, according to this node's journal, or null if there has been no restore. C(candidate) is the
      backup. C(state) is V(running), V(failed), V(steps_done) or V(restored). C(fingerprint) identifies the cluster
      into which the backup was restored.
    - If one of this collection's playbooks ran the restore, C(chosen) indicates whether an operator selected the
      backup, C(proved) indicates whether the canary keys were checked, and C(replaces) is production's generation at
      that time. Other keys are private.
  returned: success
  type: dict
  sample: {"candidate": "00000007-20261122T001000Z", "state": "restored", "fingerprint": "5d41402abc4b2a76"}
requested:
  description: >-
    The backup that was requested for an unfinished failover on this node. Null if the newest backup was requested.
  returned: success
  type: str
  sample: before:2026-11-22T12:00:00Z
requester:
  description: Private. Who last selected a backup on this node, and when.
  returned: success
  type: dict
  sample: {"by": "ada", "at": "2026-11-22T14:00:00Z"}
limits:
  description: Private. The times and the RPO target that were specified for a failover on this node.
  returned: success
  type: dict
staged:
  description: Private data about a backup that was copied to this node.
  returned: success
  type: dict
  version_added: 0.3.0
release:
  description: This host's DSM version, or null if it is unknown.
  returned: success
  type: str
  sample: 5.4.2031
generation:
  description:
    - The generation number that the cluster was assigned when it became production, or null if it is unknown. If there
      are several clusters, the cluster with the highest number is production.
  returned: success
  type: int
  sample: 2
kubectl_failure:
  description:
    - The reason why kubectl could not describe the cluster, with C(message) and C(remedy), or null.
    - C(quorum) indicates whether DSM on this node nevertheless reports a quorum. It is null if DSM does not respond.
  returned: success
  type: dict
  version_added: 0.6.0
redirect_request:
  description: Private. The change that a run has asked the operator to make to redirect clients to this node, or null.
  returned: success
  type: str
  version_added: 0.6.0
misfits:
  description:
    - Signs that the cluster does not match O(appliance). Each has a C(code), a C(message) and a C(remedy) that
      specifies the key to change.
  returned: success
  type: list
  elements: dict
  version_added: 0.2.0
state_files:
  description: A sample of the files in O(state_paths) that show that this host has cluster state.
  returned: success
  type: list
  elements: str
  version_added: 0.2.0
create_config:
  description:
    - The configuration file from which a cluster would be created on this host. C(path) is its location, C(is_own)
      indicates whether it is specific to a recovery, and C(readable) whether it can be read. C(addresses) lists the
      addresses in the file that the cluster might claim. Other keys are private.
  returned: with O(config_path)
  type: dict
  version_added: 0.2.0
schedule:
  description: Scheduled backups in O(config_path). Null if that file cannot be read.
  returned: when O(config_path) is set
  type: dict
  contains:
    configured:
      description: Whether the file has a backup destination.
      type: bool
    inherited:
      description: Whether the node joined its cluster after the file was last applied on the node.
      type: bool
    applied:
      description: Whether the last change by M(kmsops.fortanix_dsm.backup_config) was applied to the cluster.
      type: bool
joining:
  description:
    - Whether a join started by M(kmsops.fortanix_dsm.cluster_join) on this host is unfinished. Either the join command
      is still running, or it completed while no task was waiting for it.
  returned: success
  type: bool
  version_added: 0.2.0
join_running:
  description: Whether the join command is still running on this host. Private to the collection.
  returned: success
  type: bool
  version_added: 0.8.0
join_failure:
  description:
    - The exit code and last output of this host's join command if it failed, otherwise V(null). The record is deleted
      when the host is wiped, or when M(kmsops.fortanix_dsm.cluster_join) finds DSM working on it.
  returned: success
  type: str
  version_added: 0.8.0
isolated:
  description: Whether a playbook has isolated this host from clients and has not yet removed the isolation.
  returned: success
  type: bool
firewall:
  description: Private. V(holds) or V(broken) if the host is isolated by its own firewall, otherwise null.
  returned: success
  type: str
  version_added: 0.3.0
kept_copies:
  description:
    - The copies of wiped databases that M(kmsops.fortanix_dsm.cluster_reset) has kept on this host, oldest first.
    - Each entry contains the copy's C(path), its cluster's C(fingerprint), the C(source) directory, C(made_at) and
      C(until) in UTC, its size in C(bytes), the number of C(linked) files, C(notes) on data that may be missing, and
      whether it has C(expired) according to this host's clock. If the copy's manifest is damaged, only C(path) is set.
    - If the copy may be the only copy of its data, it never expires and C(until) is empty. C(last_backup) is the ID of
      the backup that contains the cluster's client writes, if known.
  returned: success
  type: list
  elements: dict
  version_added: 0.3.0
store_keys:
  description: Private. The C(authorized_keys) files in which a killed run has left the store's SSH key.
  returned: success
  type: list
  elements: str
  version_added: 0.3.0
plain_secrets:
  description: Private. O(secrets_path) if that file exists and is not encrypted, otherwise null.
  returned: success
  type: str
  version_added: 0.3.0
free:
  description: Free space for O(staging), in bytes. Null if it cannot be read.
  returned: success
  type: int
"""

from ..module_utils._base import module
from ..module_utils._lifecycle.survey import node_state


def main() -> None:
    module.run_module(node_state.build_node_state_spec(), node_state.read_node_state)


if __name__ == "__main__":
    main()
