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
    options:
      node_state_name: {type: str, description: Taken from C(dsm_node_name).}
      node_state_address: {type: str, description: Taken from C(dsm_address).}
      node_state_kubeconfig: {type: str, description: Taken from C(dsm_kubeconfig).}
      node_state_node_api_ca: {type: str, description: Taken from C(dsm_node_api_ca).}
      node_state_service_name: {type: str, description: Taken from C(dsm_service_name).}
      node_state_members:
        description: Inventory hosts of the production members. Members that are down may stay in the list.
        type: list
        elements: str
        default: []
      node_state_store:
        description: Inventory host of the store. The first host of the group C(dsm_store) when empty.
        type: str
        default: ''
      node_state_store_path: {type: str, description: Taken from C(dsm_store_path).}
      node_state_cluster_id: {type: str, description: Taken from C(dsm_cluster_id).}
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
      node_state_api_host: {type: str, description: Taken from C(dsm_api_host) or C(dsm_control_host).}
      node_state_version_argv: {type: list, elements: str, description: Taken from C(dsm_version_argv).}
      node_state_must_respond:
        description:
          - Whether a node that does not respond is a failure. If not, its state is C(unknown).
        type: bool
        default: true
      node_state_max_age: {type: float, description: Taken from C(dsm_backup_max_age).}
