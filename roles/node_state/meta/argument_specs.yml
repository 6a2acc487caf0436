# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Determine the state of a node
    description:
      - Queries the node, the production members and the event log of the store. Determines whether the node is a member
        of production, holds a recovery or a rehearsal, was removed but not reset, or is a DR node. Changes nothing.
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
          - Name of the node in Kubernetes.
          - Defaults to the variable C(dsm_node_name).
        type: str
      node_state_address:
        description:
          - Address of the node in the cluster network.
          - Defaults to the variable C(dsm_address).
        type: str
      node_state_kubeconfig:
        description:
          - Path of the kubeconfig on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      node_state_node_api_ca:
        description:
          - CA file for the certificates of the DSM API, on the nodes.
          - Defaults to the variable C(dsm_node_api_ca).
        type: str
      node_state_service_name:
        description:
          - Host name that clients use to reach DSM.
          - Defaults to the variable C(dsm_service_name).
        type: str
      node_state_members:
        description: Inventory hosts of the production members. Members that are down may stay in the list.
        type: list
        elements: str
        default: []
      node_state_store:
        description: Inventory host of the store. The first host of the group C(dsm_store) when empty.
        type: str
        default: ''
      node_state_store_path:
        description:
          - Directory of the store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      node_state_cluster_id:
        description:
          - ID of the cluster in the store.
          - Defaults to the variable C(dsm_cluster_id).
        type: str
      node_state_production_endpoints:
        description: Nodes of production, besides those that the hosts and the store name.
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
          - A command that prints the DSM release of an empty host.
          - Defaults to the variable C(dsm_version_argv).
        type: list
        elements: str
      node_state_must_respond:
        description:
          - Whether a node that does not respond is a failure. If not, its state is C(unknown).
        type: bool
        default: true
      node_state_max_age:
        description:
          - Maximum age of the newest backup, in seconds or with a unit. Not checked when 0.
          - Defaults to the variable C(dsm_backup_max_age).
        type: raw
