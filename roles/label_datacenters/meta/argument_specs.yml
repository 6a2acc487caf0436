# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Label each node with its data centre
    description:
      - Sets the Kubernetes label C(datacenter) of all nodes to the values in the inventory. Unknown nodes and
        inconsistent spellings of a data centre are refused before anything changes.
      - A node whose database already runs in another data centre is moved with the vendor's steps, one node at a time,
        and only while all nodes are healthy. Without these steps it is refused (RELABEL_STEPS_MISSING), because with
        the label alone the database may not start again.
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Label the nodes with their data centres
        hosts: my_dsm_nodes[0]
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.label_datacenters
            vars:
              label_datacenters_nodes: [fra-dsm1, ams-dsm1, par-dsm1]
              label_datacenters_labels: {fra-dsm1: frankfurt, ams-dsm1: amsterdam, par-dsm1: paris}
              label_datacenters_steps: "{{ my_relabel_steps }}"
    options:
      label_datacenters_nodes:
        description: Inventory hosts of the cluster nodes.
        type: list
        elements: str
        default: []
      label_datacenters_labels:
        description: Data centre of each node, by node name. All nodes must be listed.
        type: dict
        default: {}
      label_datacenters_steps:
        description:
          - Commands that move the database of one node, in order. They run on a healthy node. C({node}) and
            C({datacenter}) are replaced.
          - Defaults to the variable C(dsm_relabel_steps).
        type: list
        elements: dict
        options:
          name:
            description: Name of the step.
            type: str
          argv:
            description: Command as a list of arguments.
            type: list
            elements: str
            required: true
      label_datacenters_kubeconfig:
        description:
          - Path of the kubeconfig on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      label_datacenters_node_api_ca:
        description:
          - CA file for the certificates of the DSM API, on the nodes.
          - Defaults to the variable C(dsm_node_api_ca).
        type: str
      label_datacenters_service_name:
        description:
          - Host name that clients use to reach DSM.
          - Defaults to the variable C(dsm_service_name).
        type: str
      label_datacenters_timeout:
        description: Time to wait until all nodes are healthy, before and after each move, in seconds or with a unit.
        type: raw
        default: 3600
      label_datacenters_accept:
        description:
          - Reasons to accept, as a refusal prints them.
          - Defaults to the variable C(dsm_accept).
        type: list
        elements: str
