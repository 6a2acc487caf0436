# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Wait until nodes have rejoined their cluster
    description:
      - Use this after a power or network failure. Waits until each node has rejoined by itself, then for its pods, its
        database and its health. Fails with the name of each missing node and the reason. Removes nothing.
      - The play must run on the nodes and the store.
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
        description: Inventory hosts of the cluster nodes.
        type: list
        elements: str
        default: []
      recover_nodes_store:
        description: Inventory host of the store, which also probes nodes that do not respond.
        type: str
        default: ''
      recover_nodes_api_host:
        description:
          - Host that sends requests to the DSM API.
          - Defaults to the variable C(dsm_api_host), else C(dsm_control_host).
        type: str
      recover_nodes_api_ca:
        description:
          - CA file for the certificates of the DSM API, on the controller.
          - Defaults to the variable C(dsm_api_ca).
        type: str
      recover_nodes_service_name:
        description:
          - Host name that clients use to reach DSM.
          - Defaults to the variable C(dsm_service_name).
        type: str
      recover_nodes_kubeconfig:
        description:
          - Path of the kubeconfig on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      recover_nodes_timeout:
        description:
          - Time that C(recover_nodes) waits for all nodes to rejoin, in seconds or with a unit.
          - Defaults to the variable C(dsm_rejoin_timeout).
        type: raw
      recover_nodes_pod_timeout:
        description: Time to wait for the pods and the database of a node that responds, in seconds or with a unit.
        type: raw
        default: 300
      recover_nodes_interval:
        description: Time between two checks, in seconds or with a unit.
        type: raw
        default: 10
