# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Wait until nodes have rejoined their cluster
    description:
      - Use this role after a power or network failure. It waits for each node to rejoin automatically, and then for the
        node, its pods and its database to become healthy. If any nodes are still missing, the role fails and lists each
        node with the reason. It never removes a node.
      - The play must include the nodes and the backup store.
      # `make pages` writes the rest of the description from the table of settings.
      - The role reads the following variables. Set them in the inventory, on the play or on the role.
      - 'C(dsm_service_name): The host name that clients use to reach DSM.'
      - 'C(dsm_node_name): The node''s name in Kubernetes.'
      - 'C(dsm_api_host): The host that sends DSM API requests.'
      - 'C(dsm_kubeconfig): The path of the kubeconfig file on the nodes.'
      - 'C(dsm_api_ca): The CA file on the controller that is used to verify the DSM API''s certificates.'
      - 'C(dsm_rejoin_timeout): How long C(recover_nodes) waits for all nodes to rejoin.'
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Wait until all nodes have rejoined
        hosts: dsm_nodes:dsm_store
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.recover_nodes
    options:
      recover_nodes_nodes:
        description:
          - Inventory names of the cluster nodes.
          - Defaults to the production nodes, according to the inventory.
        type: list
        elements: str
      recover_nodes_store:
        description:
          - Inventory name of the backup store, from which unreachable nodes are also probed.
          - Defaults to the backup store, according to the inventory.
        type: str
      recover_nodes_pod_timeout:
        description: How long to wait for a reachable node's pods and database, in seconds or with a unit.
        type: raw
        default: 300
      recover_nodes_interval:
        description: Interval between checks, in seconds or with a unit.
        type: raw
        default: 10
