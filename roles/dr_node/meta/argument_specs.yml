# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Prepare a DR node for a recovery
    description:
      - Joins the node to production, takes and ships a backup while the node is a member (the golden backup), removes
        the node, confirms the removal with the remaining members, wipes the node, and records it as a DR node.
      - A node that is already prepared is not changed. An interrupted preparation continues where it stopped.
      - Refuses before the join if a backup could not be taken or shipped.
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
          - Inventory hosts of the cluster members. Members that are down may stay in the list; they are reported as
            down.
        type: list
        elements: str
        default: []
      dr_node_hosts:
        description: Inventory hosts that are DR nodes. Other hosts are refused. Not checked when empty.
        type: list
        elements: str
        default: []
      dr_node_standby:
        description:
          - Number of standby nodes, DR nodes and spares together. Used to warn when there are fewer than three.
            Negative values disable the warning.
        type: int
        default: -1
      dr_node_store:
        description: Inventory host of the store.
        type: str
        default: ''
      dr_node_store_path:
        description:
          - Directory of the store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      dr_node_store_datacenter:
        description: Data centre of the store, to warn if production has nodes there. Its C(dsm_datacenter) when empty.
        type: str
        default: ''
      dr_node_backup_sources:
        description: Directories that production delivers its backups to.
        type: list
        elements: dict
        options:
          name:
            description: Inventory host. Omit name, address and user for a directory on the store itself.
            type: str
          address:
            description: Address to pull from.
            type: str
          port:
            description: SSH port.
            type: int
            default: 22
          user:
            description: SSH user to pull as.
            type: str
          path:
            description: Directory or glob pattern of the backups.
            type: str
            required: true
          bucket:
            description: The bucket that C(path) is in, in place of a host. See C(docs/options/buckets.md).
            type: dict
          audit_log:
            description: Whether backups of the audit log are delivered to the same place.
            type: bool
          layout:
            description: C(single) for one archive for all nodes, C(per_node) for one archive for each node.
            type: str
            choices:
              - single
              - per_node
            default: single
          host_key_file:
            description: Public SSH host key file on that host. The other host keys beside it are trusted as well.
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
          - Name of the node in Kubernetes.
          - Defaults to the variable C(dsm_node_name).
        type: str
      dr_node_address:
        description:
          - Address of the node in the cluster network.
          - Defaults to the variable C(dsm_address).
        type: str
      dr_node_serial:
        description:
          - Serial number that the host must have. Not checked when empty.
          - Defaults to the variable C(dsm_serial).
        type: str
      dr_node_datacenter:
        description:
          - Data centre of the host.
          - Defaults to the variable C(dsm_datacenter).
        type: str
      dr_node_kubeconfig:
        description:
          - Path of the kubeconfig on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      dr_node_config_path:
        description:
          - Path of the C(config.yaml) that the cluster was created with.
          - Defaults to the variable C(dsm_config_path).
        type: str
      dr_node_node_api_ca:
        description:
          - CA file for the certificates of the DSM API, on the nodes.
          - Defaults to the variable C(dsm_node_api_ca).
        type: str
      dr_node_service_name:
        description:
          - Host name that clients use to reach DSM.
          - Defaults to the variable C(dsm_service_name).
        type: str
      dr_node_backup_now_argv:
        description:
          - The vendor's command that starts a backup on a member.
          - Defaults to the variable C(dsm_backup_now_argv).
        type: list
        elements: str
      dr_node_backup_wait:
        description: Time to wait until the golden backup arrives, in seconds or with a unit.
        type: raw
        default: 3600
      dr_node_join_timeout:
        description: Maximum duration of a join, in seconds or with a unit, including the time until a person approves it.
        type: raw
        default: 3600
      dr_node_remove_timeout:
        description: Maximum duration of the removal, in seconds or with a unit.
        type: raw
        default: 1800
      dr_node_minimum_size:
        description: Minimum number of nodes that must remain in production after the removal. Only checked if it is set.
        type: int
        default: 3
      dr_node_rejoin:
        description: Whether to prepare a node again that is already prepared.
        type: bool
        default: false
      dr_node_rotated_at:
        description:
          - Time of the last rotation of the cluster master key, in UTC.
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
          - Name of the person who confirms that the data of a recovery or of a former production can be wiped.
          - Defaults to the variable C(dsm_attested_by).
        type: str
      dr_node_accept:
        description:
          - Reasons to accept, as a refusal prints them.
          - Defaults to the variable C(dsm_accept).
        type: list
        elements: str
      dr_node_run_id:
        description:
          - Identifier of the run in the journals and in the event log.
          - Defaults to the variable C(dsm_run_id).
        type: str
