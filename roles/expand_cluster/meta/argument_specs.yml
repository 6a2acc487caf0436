# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Join a spare node to the restored cluster
    description:
      - Joins this host, with a data centre label, to the restored cluster through a healthy member, unless the cluster
        has already reached the target size. A two-node cluster cannot tolerate any failure, so use at least three
        nodes.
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
          - Inventory hosts that may join (spare nodes and DR nodes). The role refuses to run on other hosts. Not
            checked when empty.
        type: list
        elements: str
        default: []
      expand_cluster_target:
        description: Target number of nodes.
        type: int
        default: 3
      expand_cluster_name:
        description:
          - Kubernetes node name.
          - Defaults to the variable C(dsm_node_name).
        type: str
      expand_cluster_datacenter:
        description:
          - The host's data centre.
          - Defaults to the variable C(dsm_datacenter).
        type: str
      expand_cluster_kubeconfig:
        description:
          - Path to the kubeconfig file on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      expand_cluster_store:
        description: Inventory name of the backup store.
        type: str
        default: ''
      expand_cluster_store_path:
        description:
          - Root directory of the backup store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      expand_cluster_cluster_id:
        description:
          - The cluster's ID in the backup store.
          - Defaults to the variable C(dsm_cluster_id).
        type: str
      expand_cluster_join_timeout:
        description: Maximum duration of a join, in seconds or with a unit. This includes any time spent waiting for
          approval.
        type: raw
        default: 3600
      expand_cluster_accept:
        description:
          - Refusals to override. Specify each one exactly as the refusal prints it.
          - Defaults to the variable C(dsm_accept).
        type: list
        elements: str
