# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Label each node with its data centre
    description:
      - Sets the Kubernetes C(datacenter) label on every node to the value in the inventory. The role rejects unknown
        nodes and inconsistently spelt data centre names before it changes anything.
      - If a node's database is already running in another data centre, the role moves it using the vendor's steps.
        Nodes are moved one at a time, and only while all nodes are healthy. Without these steps, the role refuses to
        relabel the node (C(RELABEL_STEPS_MISSING)), because changing only the label may prevent the database from
        restarting.
      # `make pages` writes the rest of the description from the table of settings.
      - The role reads the following variables, beginning with the required ones. Set them in the inventory, on the play or on the role.
      - 'C(dsm_datacenter) (required unless C(label_datacenters_labels) is set): The host''s data centre.'
      - 'C(dsm_service_name): The host name that clients use to reach DSM.'
      - 'C(dsm_kubeconfig): The path of the kubeconfig file on the nodes.'
      - 'C(dsm_node_api_ca): The CA file on the nodes that is used to verify the DSM API''s certificates.'
      - 'C(dsm_relabel_steps): The commands that move the database of C({node}) to C({datacenter}).'
      - 'C(dsm_accept): The refusals to override, exactly as the error message prints them. It has no effect in the inventory.'
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Label the nodes with their data centres
        hosts: dsm_nodes[0]
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.label_datacenters
            vars:
              dsm_relabel_steps: "{{ my_relabel_steps }}"
    options:
      label_datacenters_nodes:
        description:
          - Inventory names of the cluster nodes.
          - Defaults to the production nodes, according to the inventory.
        type: list
        elements: str
      label_datacenters_labels:
        description:
          - Each node's data centre, keyed by node name. All nodes must be listed.
          - Defaults to each node's C(dsm_datacenter), according to the inventory.
        type: dict
      label_datacenters_timeout:
        description: How long to wait for all nodes to become healthy before and after each move, in seconds or with a
          unit.
        type: raw
        default: 3600
