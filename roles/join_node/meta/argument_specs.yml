# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Join a node to a cluster
    description:
      - Creates a join token on a member, starts the join on this host, and sets the data centre label before the node's
        database starts. The role then waits for the node to become healthy and deletes the token.
      - The role checks the joining host, but not the rest of
        the site, and it does not record the join in the event log.
      # `make pages` writes the rest of the description from the table of settings.
      - The role reads the following variables, beginning with the required ones. Set them in the inventory, on the play or on the role.
      - 'C(dsm_confirm) (required unless C(join_node_member) is set): The host that this run may wipe.'
      - 'C(dsm_service_name): The host name that clients use to reach DSM.'
      - 'C(dsm_address): The node''s address in the cluster network.'
      - 'C(dsm_datacenter): The host''s data centre.'
      - 'C(dsm_serial): The host''s expected serial number.'
      - 'C(dsm_node_name): The node''s name in Kubernetes.'
      - 'C(dsm_kubeconfig): The path of the kubeconfig file on the nodes.'
      - 'C(dsm_node_api_ca): The CA file on the nodes that is used to verify the DSM API''s certificates.'
      - 'C(dsm_version_argv): A command that prints an empty host''s DSM version.'
      - 'C(dsm_join_extra_args): Additional arguments for the join command, if your DSM version needs them.'
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Join the node to production
        hosts: oor-dsm1
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.join_node
            vars:
              dsm_confirm: oor-dsm1
    options:
      join_node_host: {type: str, description: "Inventory name of the joining host. If not set, the play's current host is used."}
      join_node_serving:
        description: Whether to wait until the node is serving requests. A node cannot serve requests while its data
          centre holds no replicas of the data.
        type: bool
        default: true
      join_node_member:
        description:
          - Inventory name of the member to join through.
          - By default, the role chooses a healthy production node, and requires C(dsm_confirm).
        type: str
      join_node_peer:
        description:
          - Address of the member to join through.
          - Defaults to the member's address.
        type: str
      join_node_members:
        description:
          - Addresses and names of the cluster nodes. The role refuses a peer that is not listed. Not checked when
            empty.
        type: list
        elements: str
        default: []
      join_node_confirm:
        description: Host name of the target machine, exactly as C(hostname) prints it on that machine. Not checked when
          empty.
        type: str
        default: ''
      join_node_datacenter:
        description:
          - The node's data centre label. If empty, no label is set.
          - If the role chooses the member, this defaults to C(dsm_datacenter) in a labelled cluster.
        type: str
      join_node_labels:
        description: Data centre labels to set on other nodes, keyed by node name.
        type: dict
        default: {}
      join_node_timeout:
        description: Maximum duration of the join, in seconds or with a unit. This includes any time spent waiting for
          approval.
        type: raw
        default: 3600
      join_node_object_timeout:
        description: How long to wait for the node to appear in Kubernetes, in seconds or with a unit.
        type: raw
        default: 3600
      join_node_approval_interval:
        description: Interval between checks while the join is waiting for approval, in seconds or with a unit.
        type: raw
        default: 20
      join_node_version:
        description: The cluster's DSM version, if known.
        type: str
        default: ''
      join_node_down:
        description: Cluster nodes that are down. The role does not wait for these nodes to respond.
        type: list
        elements: str
        default: []
      join_node_trial:
        description: The restored cluster's marker, if this collection created the cluster.
        type: dict
        default: {}
      join_node_guest:
        description: Whether the node is joining only to be prepared as a DR node. If so, it is labelled
          C(kmsops-guest).
        type: bool
        default: false
      join_node_token_ttl:
        description: Minimum remaining validity of an existing token, in seconds or with a unit.
        type: raw
        default: 3600
      join_node_accept:
        description: Refusals to override. Specify each one exactly as the refusal prints it. Some refusals cannot be
          overridden.
        type: list
        elements: str
        default: []
