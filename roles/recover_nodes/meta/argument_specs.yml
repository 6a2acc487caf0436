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
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Wait until all nodes have rejoined
        hosts: my_dsm_nodes:my_store
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.recover_nodes
            vars:
              recover_nodes_nodes: "{{ groups.my_dsm_nodes }}"
              recover_nodes_store: oor-store
    options:
      recover_nodes_nodes:
        description: Inventory names of the cluster nodes.
        type: list
        elements: str
        default: []
      recover_nodes_store:
        description: Inventory name of the backup store, from which unreachable nodes are also probed.
        type: str
        default: ''
      recover_nodes_api_host:
        description:
          - Host that sends requests to the DSM API.
          - Defaults to the variable C(dsm_api_host), else C(dsm_control_host).
        type: str
      recover_nodes_api_ca:
        description:
          - CA file on the controller that is used to verify the DSM API certificates.
          - Defaults to the variable C(dsm_api_ca).
        type: str
      recover_nodes_service_name:
        description:
          - Host name that clients use to reach DSM.
          - Defaults to the variable C(dsm_service_name).
        type: str
      recover_nodes_kubeconfig:
        description:
          - Path to the kubeconfig file on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      recover_nodes_timeout:
        description:
          - How long C(recover_nodes) waits for all nodes to rejoin, in seconds or with a unit.
          - Defaults to the variable C(dsm_rejoin_timeout).
        type: raw
      recover_nodes_pod_timeout:
        description: How long to wait for a reachable node's pods and database, in seconds or with a unit.
        type: raw
        default: 300
      recover_nodes_interval:
        description: Interval between checks, in seconds or with a unit.
        type: raw
        default: 10
