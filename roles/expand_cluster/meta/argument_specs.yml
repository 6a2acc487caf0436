# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Join a spare node to the restored cluster
    description:
      - Selects a healthy member of the restored cluster and joins this host to it, with a data centre label, until the
        cluster has the target size. A two-node cluster cannot tolerate any failure, so use at least three nodes.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Join spare nodes to the restored cluster
        hosts: my_spare_nodes
        serial: 1
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.expand_cluster
            vars:
              expand_cluster_members: [oor-dsm1, oor-dsm2, oor-dsm3]
    options:
      expand_cluster_members:
        description: Inventory hosts that may belong to the restored cluster.
        type: list
        elements: str
        default: []
      expand_cluster_candidates:
        description:
          - Inventory hosts that may join (spares and DR nodes). Other hosts are refused. Not checked when empty.
        type: list
        elements: str
        default: []
      expand_cluster_target:
        description: Target number of nodes.
        type: int
        default: 3
      expand_cluster_name:
        description:
          - Name of the node in Kubernetes.
          - Defaults to the variable C(dsm_node_name).
        type: str
      expand_cluster_datacenter:
        description:
          - Data centre of the host.
          - Defaults to the variable C(dsm_datacenter).
        type: str
      expand_cluster_kubeconfig:
        description:
          - Path of the kubeconfig on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      expand_cluster_store:
        description: Inventory host of the store.
        type: str
        default: ''
      expand_cluster_store_path:
        description:
          - Directory of the store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      expand_cluster_cluster_id:
        description:
          - ID of the cluster in the store.
          - Defaults to the variable C(dsm_cluster_id).
        type: str
      expand_cluster_join_timeout:
        description: Maximum duration of a join, in seconds or with a unit, including the time until a person approves it.
        type: raw
        default: 3600
      expand_cluster_accept:
        description:
          - Reasons to accept, as a refusal prints them.
          - Defaults to the variable C(dsm_accept).
        type: list
        elements: str
