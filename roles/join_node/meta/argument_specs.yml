# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: (Building block) Join a node to a cluster
    description:
      - Creates a join token on a member, starts the join on this host, sets the data centre label before the database
        of the node starts, waits until the node is healthy, and deletes the token.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Join the node to the cluster
        ansible.builtin.include_role:
          name: kmsops.fortanix_dsm.join_node
        vars:
          join_node_member: fra-dsm1
          join_node_peer: 192.0.2.11
    options:
      join_node_host: {type: str, description: Inventory host that joins. The host of the play if not set.}
      join_node_serving:
        description: Whether to wait until the node serves requests. It cannot while its data centre has no copies of the data.
        type: bool
        default: true
      join_node_member:
        description: Inventory host of the member to join through.
        type: str
        default: ''
      join_node_peer:
        description: Address of that member.
        type: str
        default: ''
      join_node_members:
        description:
          - Addresses and names of the cluster nodes. A peer that is not in the list is refused. Not checked when empty.
        type: list
        elements: str
        default: []
      join_node_name:
        description:
          - Name of the node in Kubernetes.
          - Defaults to the variable C(dsm_node_name).
        type: str
      join_node_confirm:
        description: Hostname of the machine to act on, exactly as C(hostname) prints it there. Not checked when empty.
        type: str
        default: ''
      join_node_address:
        description:
          - Address of the node in the cluster network.
          - Defaults to the variable C(dsm_address).
        type: str
      join_node_serial:
        description:
          - Serial number that the host must have. Not checked when empty.
          - Defaults to the variable C(dsm_serial).
        type: str
      join_node_datacenter:
        description: Data centre label of the node. No label is set when empty.
        type: str
        default: ''
      join_node_labels:
        description: Data centre labels to set on other nodes, by node name.
        type: dict
        default: {}
      join_node_kubeconfig:
        description:
          - Path of the kubeconfig on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      join_node_node_api_ca:
        description:
          - CA file for the certificates of the DSM API, on the nodes.
          - Defaults to the variable C(dsm_node_api_ca).
        type: str
      join_node_service_name:
        description:
          - Host name that clients use to reach DSM.
          - Defaults to the variable C(dsm_service_name).
        type: str
      join_node_timeout:
        description: Maximum duration of the join, in seconds or with a unit, including the time until a person approves it.
        type: raw
        default: 3600
      join_node_object_timeout:
        description: Time to wait until the node appears in Kubernetes, in seconds or with a unit.
        type: raw
        default: 3600
      join_node_approval_interval:
        description: Time between two checks while the join waits for approval, in seconds or with a unit.
        type: raw
        default: 20
      join_node_version:
        description: DSM release of the cluster, if known.
        type: str
        default: ''
      join_node_version_argv:
        description:
          - A command that prints the DSM release of an empty host.
          - Defaults to the variable C(dsm_version_argv).
        type: list
        elements: str
      join_node_down:
        description: Nodes of the cluster that are down. The role does not wait until they respond.
        type: list
        elements: str
        default: []
      join_node_trial:
        description: Marker of the restored cluster, if this collection created the cluster.
        type: dict
        default: {}
      join_node_guest:
        description: Whether the node only joins to be prepared as a DR node. It then has the label C(kmsops-guest).
        type: bool
        default: false
      join_node_token_ttl:
        description: Minimum remaining validity of an existing token, in seconds or with a unit.
        type: raw
        default: 3600
      join_node_extra_args:
        description:
          - Additional arguments of the join command, for DSM releases that need them.
          - Defaults to the variable C(dsm_join_extra_args).
        type: list
        elements: str
      join_node_accept:
        description: Reasons to accept, as a refusal prints them. Hard reasons cannot be accepted.
        type: list
        elements: str
        default: []
