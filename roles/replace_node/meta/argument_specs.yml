# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Replace a broken cluster node
    description:
      - Removes the broken node, joins this host in its place with its data centre label, and waits for the new node to
        become healthy.
      - The role refuses to run if the global quorum is lost, or if this host holds data or runs a different DSM
        version. If a run is interrupted, the next run resumes it.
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
        description: Inventory names of the cluster nodes, including the new node.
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
          - Kubernetes node name.
          - Defaults to the variable C(dsm_node_name).
        type: str
      replace_node_datacenter:
        description:
          - The host's data centre.
          - Defaults to the variable C(dsm_datacenter).
        type: str
      replace_node_version_argv:
        description:
          - Command that prints the DSM version of an empty host.
          - Defaults to the variable C(dsm_version_argv).
        type: list
        elements: str
      replace_node_kubeconfig:
        description:
          - Path to the kubeconfig file on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      replace_node_remove_timeout:
        description: Maximum duration of the removal, in seconds or with a unit.
        type: raw
        default: 1800
      replace_node_join_timeout:
        description: Maximum duration of the join, in seconds or with a unit. This includes any time spent waiting for
          approval.
        type: raw
        default: 3600
      replace_node_accept:
        description:
          - Refusals to override. Specify each one exactly as the refusal prints it.
          - Defaults to the variable C(dsm_accept).
        type: list
        elements: str
