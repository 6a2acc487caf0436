# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Determine the state of a node
    description:
      - Queries the node and the production members, and reads the event log on the backup store. The role determines
        whether the node is a production member, is running a restored or rehearsal cluster, was removed but not reset,
        or is a DR node. It makes no changes.
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Determine the state of the node
        ansible.builtin.include_role:
          name: kmsops.fortanix_dsm.node_state
        vars:
          node_state_members: [fra-dsm1, ams-dsm1, par-dsm1]
          node_state_store: oor-store
    options:
      node_state_name:
        description:
          - Kubernetes node name.
          - Defaults to the variable C(dsm_node_name).
        type: str
      node_state_address:
        description:
          - The node's address on the cluster network.
          - Defaults to the variable C(dsm_address).
        type: str
      node_state_kubeconfig:
        description:
          - Path to the kubeconfig file on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      node_state_node_api_ca:
        description:
          - CA file on the nodes that is used to verify the DSM API certificates.
          - Defaults to the variable C(dsm_node_api_ca).
        type: str
      node_state_service_name:
        description:
          - Host name that clients use to reach DSM.
          - Defaults to the variable C(dsm_service_name).
        type: str
      node_state_members:
        description: Inventory names of the production members. The list may include members that are down.
        type: list
        elements: str
        default: []
      node_state_store:
        description: Inventory name of the backup store. If empty, the first host in the C(dsm_store) group is used.
        type: str
        default: ''
      node_state_store_path:
        description:
          - Root directory of the backup store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      node_state_cluster_id:
        description:
          - The cluster's ID in the backup store.
          - Defaults to the variable C(dsm_cluster_id).
        type: str
      node_state_production_endpoints:
        description: Production nodes in addition to those reported by the hosts and the backup store.
        type: list
        elements: dict
        options:
          name:
            description: Name of the node.
            type: str
          address:
            description: Address of the node.
            type: str
            required: true
          port:
            description: Port of the DSM API.
            type: int
            default: 443
        default: []
      node_state_api_host:
        description:
          - Host that sends requests to the DSM API.
          - Defaults to the variable C(dsm_api_host), else C(dsm_control_host).
        type: str
      node_state_version_argv:
        description:
          - Command that prints the DSM version of an empty host.
          - Defaults to the variable C(dsm_version_argv).
        type: list
        elements: str
      node_state_must_respond:
        description:
          - Whether to fail if the node is unreachable. If false, the state of an unreachable node is C(unknown).
        type: bool
        default: true
      node_state_max_age:
        description:
          - Maximum age of the newest backup, in seconds or with a unit. Not checked when 0.
          - Defaults to the variable C(dsm_backup_max_age).
        type: raw
