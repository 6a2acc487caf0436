# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Prepare a DR node for a recovery
    description:
      - Joins the node to production, then takes and ships a backup while the node is a member (the golden backup). The
        role then removes the node, confirms the removal with the remaining members, wipes the node and records it as a
        DR node.
      - A node that is already prepared is left unchanged. An interrupted preparation resumes where it stopped.
      - The role refuses to join the node if it would not be able to take or ship a backup.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Prepare the DR node
        hosts: oor-dsm1
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.dr_node
            vars:
              dr_node_members: [fra-dsm1, ams-dsm1, par-dsm1]
              dr_node_store: oor-store
              dr_node_backup_sources:
                - {name: fra-landing, address: 192.0.2.50, user: dsmbackup, path: /home/dsmbackup/backup/*}
              dr_node_confirm: oor-dsm1
    options:
      dr_node_members:
        description:
          - Inventory names of the cluster members. The list may include members that are down, which are reported as
            down.
        type: list
        elements: str
        default: []
      dr_node_hosts:
        description: Inventory names of the DR nodes. The role refuses to run on other hosts. Not checked when empty.
        type: list
        elements: str
        default: []
      dr_node_standby:
        description:
          - Total number of standby nodes (DR nodes and spare nodes). The role warns if there are fewer than three. A
            negative value disables the warning.
        type: int
        default: -1
      dr_node_store:
        description: Inventory name of the backup store.
        type: str
        default: ''
      dr_node_store_path:
        description:
          - Root directory of the backup store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      dr_node_store_datacenter:
        description: The backup store's data centre. The role warns if production has nodes there. If empty, the store's
          C(dsm_datacenter) is used.
        type: str
        default: ''
      dr_node_backup_sources:
        description: Directories to which production delivers its backups.
        type: list
        elements: dict
        options:
          name:
            description: Inventory name of the delivery host. For a directory on the backup store itself, omit C(name),
              C(address) and C(user).
            type: str
          address:
            description: Address to pull from.
            type: str
          port:
            description: SSH port.
            type: int
            default: 22
          user:
            description: SSH user for pulling backups.
            type: str
          path:
            description: Directory that contains the backups, or a glob pattern that matches them.
            type: str
            required: true
          bucket:
            description: Bucket that contains C(path). Specify a bucket instead of a host. See
              C(docs/options/buckets.md).
            type: dict
          audit_log:
            description: Whether audit log backups are delivered to the same location.
            type: bool
          layout:
            description: C(single) if one archive covers all nodes, or C(per_node) if each node has its own archive.
            type: str
            choices:
              - single
              - per_node
            default: single
          host_key_file:
            description: Public SSH host key file on the delivery host. Other host keys in the same directory are also
              trusted.
            type: str
            default: /etc/ssh/ssh_host_ed25519_key.pub
        default: []
      dr_node_confirm:
        description:
          - Host that may be wiped in this run.
          - Defaults to the variable C(dsm_confirm).
        type: str
      dr_node_name:
        description:
          - Kubernetes node name.
          - Defaults to the variable C(dsm_node_name).
        type: str
      dr_node_address:
        description:
          - The node's address on the cluster network.
          - Defaults to the variable C(dsm_address).
        type: str
      dr_node_serial:
        description:
          - Serial number that the host must have. Not checked when empty.
          - Defaults to the variable C(dsm_serial).
        type: str
      dr_node_datacenter:
        description:
          - The host's data centre.
          - Defaults to the variable C(dsm_datacenter).
        type: str
      dr_node_kubeconfig:
        description:
          - Path to the kubeconfig file on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      dr_node_config_path:
        description:
          - Path to the C(config.yaml) file that was used to create the cluster.
          - Defaults to the variable C(dsm_config_path).
        type: str
      dr_node_node_api_ca:
        description:
          - CA file on the nodes that is used to verify the DSM API certificates.
          - Defaults to the variable C(dsm_node_api_ca).
        type: str
      dr_node_service_name:
        description:
          - Host name that clients use to reach DSM.
          - Defaults to the variable C(dsm_service_name).
        type: str
      dr_node_backup_now_argv:
        description:
          - The vendor's command for starting a backup on a member.
          - Defaults to the variable C(dsm_backup_now_argv).
        type: list
        elements: str
      dr_node_backup_wait:
        description: How long to wait for the golden backup to arrive, in seconds or with a unit.
        type: raw
        default: 3600
      dr_node_join_timeout:
        description: Maximum duration of a join, in seconds or with a unit. This includes any time spent waiting for
          approval.
        type: raw
        default: 3600
      dr_node_remove_timeout:
        description: Maximum duration of the removal, in seconds or with a unit.
        type: raw
        default: 1800
      dr_node_minimum_size:
        description: Minimum number of nodes that must remain in production after the removal. Checked only if set.
        type: int
        default: 3
      dr_node_rejoin:
        description: Whether to repeat the preparation of a node that is already prepared.
        type: bool
        default: false
      dr_node_rotated_at:
        description:
          - Time when the cluster master key was last rotated, in UTC.
          - Defaults to the variable C(dsm_master_key_rotated_at).
        type: str
      dr_node_also_dead:
        description:
          - Names of other nodes that are permanently lost.
          - Defaults to the variable C(dsm_also_dead).
        type: list
        elements: str
      dr_node_attested_by:
        description:
          - Name of the operator who confirms that the data on a restored cluster or former production cluster may be
            wiped.
          - Defaults to the variable C(dsm_attested_by).
        type: str
      dr_node_accept:
        description:
          - Refusals to override. Specify each one exactly as the refusal prints it.
          - Defaults to the variable C(dsm_accept).
        type: list
        elements: str
      dr_node_run_id:
        description:
          - Run ID that is recorded in the journals and the event log.
          - Defaults to the variable C(dsm_run_id).
        type: str
