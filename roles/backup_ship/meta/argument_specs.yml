# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Ship backups to the store
    description:
      - Gathers the cluster state, optionally writes the canary and starts a backup, then pulls new backups from the
        delivery hosts, stores them and verifies every byte. Runs on the store or delegates to it.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Ship backups to the store
        hosts: my_store
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.backup_ship
            vars:
              backup_ship_members: [fra-dsm1, ams-dsm1, par-dsm1]
              backup_ship_sources:
                - {name: fra-landing, address: 192.0.2.50, user: dsmbackup, path: /home/dsmbackup/backup/*}
    options:
      backup_ship_members:
        description:
          - Inventory hosts of the cluster members. Members that are down may stay in the list; they are reported as
            down.
        type: list
        elements: str
        default: []
      backup_ship_store:
        description:
          - Inventory host of the store.
          - Defaults to the host that the role runs on.
        type: str
      backup_ship_store_path:
        description:
          - Directory of the store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      backup_ship_store_python:
        description:
          - Python interpreter on the store that has paramiko.
          - Defaults to the variable C(dsm_store_python).
        type: str
      backup_ship_sources:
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
          named_for:
            description: Private data from the playbooks, which can change at any time.
            type: list
            elements: str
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
      backup_ship_key_file:
        description:
          - SSH private key that the store pulls with.
          - Defaults to the variable C(dsm_store_key_file).
        type: str
      backup_ship_known_hosts:
        description:
          - Known hosts file with the host keys of the delivery hosts.
          - Defaults to the variable C(dsm_store_known_hosts).
        type: str
      backup_ship_kubeconfig:
        description:
          - Path of the kubeconfig on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      backup_ship_cluster_id:
        description:
          - ID of the cluster in the store.
          - Defaults to the variable C(dsm_cluster_id).
        type: str
      backup_ship_now:
        description:
          - Whether C(ship_backups) starts a backup first.
          - Defaults to the variable C(dsm_backup_now).
        type: bool
      backup_ship_now_argv:
        description:
          - The vendor's command that starts a backup on a member.
          - Defaults to the variable C(dsm_backup_now_argv).
        type: list
        elements: str
      backup_ship_scheduled:
        description:
          - Regular expression for the names of the scheduled backup jobs of DSM.
          - Defaults to the variable C(dsm_backup_scheduled).
        type: str
      backup_ship_cron_schedule:
        description:
          - Cron schedule of DSM's own backups as in config.yaml, in UTC. The start of their snapshots is recorded by it.
          - Defaults to the variable C(dsm_backup_schedule), else C(dsm_backup).
        type: str
        version_added: 0.2.0
      backup_ship_wait:
        description: Time to wait until a started backup arrives, in seconds or with a unit.
        type: raw
        default: 3600
      backup_ship_quiet:
        description:
          - A backup is considered complete once its files have not changed for this long, in seconds or with a unit.
          - Defaults to the variable C(dsm_backup_quiet).
        type: raw
      backup_ship_exclude:
        description:
          - File names on the delivery hosts to ignore, with wildcards.
          - Defaults to the variable C(dsm_backup_exclude).
        type: list
        elements: str
      backup_ship_hash:
        description:
          - Whether to compute checksums of new backups on the delivery hosts, to detect damage in transit.
          - Defaults to the variable C(dsm_source_hashes).
        type: bool
      backup_ship_workers:
        description: Maximum number of connections to one delivery host, 1 to 8.
        type: int
        default: 8
      backup_ship_rate_limit:
        description:
          - Maximum transfer rate of all connections together, in bytes per second.
          - With C(0), there is no limit unless the variable C(dsm_bandwidth_limit) sets one.
        type: int
        default: 0
      backup_ship_golden_for:
        description:
          - Name of a node. The role fails unless a backup arrives that this node can decrypt (a golden backup). Not
            checked when empty.
        type: str
        default: ''
      backup_ship_metrics:
        description:
          - OpenMetrics file to write.
          - Defaults to the variable C(dsm_store_metrics).
        type: str
      backup_ship_accept:
        description:
          - Reasons to accept, as a refusal prints them.
          - Defaults to the variable C(dsm_accept).
        type: list
        elements: str
      backup_ship_run_id:
        description:
          - Identifier of the run in the journals and in the event log.
          - Defaults to the variable C(dsm_run_id).
        type: str
      backup_ship_canary:
        description:
          - Name of the canary keys.
          - Defaults to the variable C(dsm_canary_name).
        type: str
      backup_ship_service_name:
        description:
          - Host name that clients use to reach DSM.
          - Defaults to the variable C(dsm_service_name).
        type: str
      backup_ship_api_key:
        description:
          - API key of the DSM app that owns the canary keys.
          - Defaults to the variable C(dsm_api_key).
        type: str
        no_log: true
      backup_ship_api_ca:
        description:
          - CA file for the certificates of the DSM API, on the controller.
          - Defaults to the variable C(dsm_api_ca).
        type: str
      backup_ship_api_host:
        description:
          - Host that sends requests to the DSM API.
          - Defaults to the variable C(dsm_api_host), else C(dsm_control_host).
        type: str
  alone:
    short_description: Ship backups to the store without querying the members
    description:
      - For a store that pulls on a systemd timer. Backups are assigned to the cluster that an earlier run with access
        to the members recorded. Refuses while a DR node is being prepared, because the members are not known then.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    options:
      backup_ship_store:
        description:
          - Inventory host of the store.
          - Defaults to the host that the role runs on.
        type: str
      backup_ship_store_path:
        description:
          - Directory of the store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      backup_ship_cluster_id:
        description:
          - ID of the cluster in the store.
          - Defaults to the variable C(dsm_cluster_id).
        type: str
      backup_ship_sources:
        description: Directories that production delivers its backups to.
        type: list
        elements: dict
        default: []
