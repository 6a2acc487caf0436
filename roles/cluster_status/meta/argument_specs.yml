# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Report a cluster's state, the cause of any problem and the next step
    description:
      - Checks each node's health at the node's own address. Unreachable nodes are checked again from the backup store
        and from other nodes. The play must include the nodes and the store. The role makes no changes.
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
        description: Inventory names of the cluster nodes. The list may include nodes that are down.
        type: list
        elements: str
        default: []
      cluster_status_store:
        description: Inventory name of the backup store, from which unreachable nodes are checked again.
        type: str
        default: ''
      cluster_status_urgent:
        description: Urgent action to show before the next step that the role recommends, for example if a second
          cluster is also running.
        type: str
        default: ''
      cluster_status_api_host:
        description:
          - Host that sends requests to the DSM API.
          - Defaults to the variable C(dsm_api_host), else C(dsm_control_host).
        type: str
      cluster_status_api_ca:
        description:
          - CA file on the controller that is used to verify the DSM API certificates.
          - Defaults to the variable C(dsm_api_ca).
        type: str
      cluster_status_api_key:
        description:
          - API key of the DSM app that owns the canary keys. Keep it in a vault.
          - Defaults to the variable C(dsm_api_key).
        type: str
      cluster_status_node_api_ca:
        description:
          - CA file on the nodes that is used to verify the DSM API certificates.
          - Defaults to the variable C(dsm_node_api_ca).
        type: str
      cluster_status_service_name:
        description:
          - Host name that clients use to reach DSM.
          - Defaults to the variable C(dsm_service_name).
        type: str
      cluster_status_kubeconfig:
        description:
          - Path to the kubeconfig file on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      cluster_status_nodetool_argv:
        description:
          - Command that runs C(nodetool) on a node without Kubernetes.
          - Defaults to the variable C(dsm_nodetool_argv).
        type: list
        elements: str
      cluster_status_timeout:
        description: How long to wait for each node to respond, in seconds or with a unit.
        type: raw
        default: 3
