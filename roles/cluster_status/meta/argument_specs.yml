# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Determine the state of a cluster, its cause and the next step
    description:
      - Checks the health of each node at its own address. Nodes that do not respond are checked again from the store
        and from other nodes. The play must run on the nodes and the store. Changes nothing.
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Show the status of the cluster
        hosts: my_dsm_nodes:my_store
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.cluster_status
            vars:
              cluster_status_nodes: "{{ groups.my_dsm_nodes }}"
              cluster_status_store: oor-store
    options:
      cluster_status_nodes:
        description: Inventory hosts of the cluster nodes. Nodes that are down may stay in the list.
        type: list
        elements: str
        default: []
      cluster_status_store:
        description: Inventory host of the store, which also checks nodes that do not respond.
        type: str
        default: ''
      cluster_status_urgent:
        description: What to do before the next step that the role finds, for example because another cluster runs as well.
        type: str
        default: ''
      cluster_status_api_host:
        description:
          - Host that sends requests to the DSM API.
          - Defaults to the variable C(dsm_api_host), else C(dsm_control_host).
        type: str
      cluster_status_api_ca:
        description:
          - CA file for the certificates of the DSM API, on the controller.
          - Defaults to the variable C(dsm_api_ca).
        type: str
      cluster_status_api_key:
        description:
          - The API key of the DSM app that owns the canary keys. Keep it in a vault.
          - Defaults to the variable C(dsm_api_key).
        type: str
      cluster_status_node_api_ca:
        description:
          - CA file for the certificates of the DSM API, on the nodes.
          - Defaults to the variable C(dsm_node_api_ca).
        type: str
      cluster_status_service_name:
        description:
          - Host name that clients use to reach DSM.
          - Defaults to the variable C(dsm_service_name).
        type: str
      cluster_status_kubeconfig:
        description:
          - Path of the kubeconfig on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      cluster_status_nodetool_argv:
        description:
          - Runs C(nodetool) on a node without Kubernetes.
          - Defaults to the variable C(dsm_nodetool_argv).
        type: list
        elements: str
      cluster_status_timeout:
        description: Time to wait for the response of one node, in seconds or with a unit.
        type: raw
        default: 3
