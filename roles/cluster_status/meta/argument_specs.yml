# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Report a cluster's state, the cause of any problem and the next step
    description:
      - Checks each node's health at the node's own address. Unreachable nodes are checked again from the backup store
        and from other nodes. The play must include the nodes and the store. The role makes no changes.
      # `make pages` writes the rest of the description from the table of settings.
      - The role reads the following variables. Set them in the inventory, on the play or on the role.
      - 'C(dsm_service_name): The host name that clients use to reach DSM.'
      - 'C(dsm_api_key): The API key of the DSM app that owns the canary keys.'
      - 'C(dsm_api_host): The host that sends DSM API requests.'
      - 'C(dsm_kubeconfig): The path of the kubeconfig file on the nodes.'
      - 'C(dsm_api_ca): The CA file on the controller that is used to verify the DSM API''s certificates.'
      - 'C(dsm_node_api_ca): The CA file on the nodes that is used to verify the DSM API''s certificates.'
      - 'C(dsm_nodetool_argv): The command that runs C(nodetool) on a node without Kubernetes.'
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Show the status of the cluster
        hosts: dsm_nodes:dsm_store
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.cluster_status
    options:
      cluster_status_nodes:
        description:
          - Inventory names of the cluster nodes. The list may include nodes that are down.
          - Defaults to the production nodes, according to the inventory.
        type: list
        elements: str
      cluster_status_store:
        description:
          - Inventory name of the backup store, from which unreachable nodes are checked again.
          - Defaults to the backup store, according to the inventory.
        type: str
      cluster_status_urgent:
        description: Urgent action to show before the next step that the role recommends, for example if a second
          cluster is also running.
        type: str
        default: ''
      cluster_status_timeout:
        description: How long to wait for each node to respond, in seconds or with a unit.
        type: raw
        default: 3
