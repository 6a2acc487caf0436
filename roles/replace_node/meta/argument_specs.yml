# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Replace a broken node of a cluster
    description:
      - Removes the broken node, joins this host in its place with its data centre label, and waits until the new node
        is healthy.
      - Refuses while the global quorum is lost, if this host holds data, or if it runs another DSM release. The next
        run continues an interrupted one.
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Replace the broken node ams-dsm1
        hosts: ams-dsm2
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.replace_node
            vars:
              replace_node_nodes: [fra-dsm1, ams-dsm1, par-dsm1, ams-dsm2]
              replace_node_broken: ams-dsm1
    options:
      replace_node_nodes:
        description: Inventory hosts of the cluster nodes, including the new one.
        type: list
        elements: str
        default: []
      replace_node_broken:
        description:
          - Name of the node that C(replace_node) replaces.
          - Defaults to the variable C(dsm_broken_node).
        type: str
      replace_node_also_dead:
        description:
          - Names of other nodes that are permanently lost.
          - Defaults to the variable C(dsm_also_dead).
        type: list
        elements: str
      replace_node_name:
        description:
          - Name of the node in Kubernetes.
          - Defaults to the variable C(dsm_node_name).
        type: str
      replace_node_datacenter:
        description:
          - Data centre of the host.
          - Defaults to the variable C(dsm_datacenter).
        type: str
      replace_node_version_argv:
        description:
          - A command that prints the DSM release of an empty host.
          - Defaults to the variable C(dsm_version_argv).
        type: list
        elements: str
      replace_node_kubeconfig:
        description:
          - Path of the kubeconfig on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      replace_node_remove_timeout:
        description: Maximum duration of the removal, in seconds or with a unit.
        type: raw
        default: 1800
      replace_node_join_timeout:
        description: Maximum duration of the join, in seconds or with a unit, including the time until a person approves it.
        type: raw
        default: 3600
      replace_node_accept:
        description:
          - Reasons to accept, as a refusal prints them.
          - Defaults to the variable C(dsm_accept).
        type: list
        elements: str
