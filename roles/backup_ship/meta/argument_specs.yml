# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Ship backups to the backup store
    description:
      - Queries the cluster state, and optionally updates the canary and starts a backup. The role then pulls new
        backups from the delivery hosts, stores them and verifies them in full. It either runs on the backup store or
        delegates its tasks to the store.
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
          - Inventory names of the cluster members. The list may include members that are down, which are reported as
            down.
        type: list
        elements: str
        default: []
      backup_ship_store:
        description:
          - Inventory name of the backup store.
          - Defaults to the host that the role runs on.
        type: str
      backup_ship_store_path:
        description:
          - Root directory of the backup store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      backup_ship_store_python:
        description:
          - Python interpreter on the backup store. It must have paramiko installed.
          - Defaults to the variable C(dsm_store_python).
        type: str
      backup_ship_sources:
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
          named_for:
            description: Internal data that the playbooks pass to the role. It may change at any time.
            type: list
            elements: str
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
      backup_ship_key_file:
        description:
          - SSH private key that the backup store uses to pull backups.
          - Defaults to the variable C(dsm_store_key_file).
        type: str
      backup_ship_known_hosts:
        description:
          - Known hosts file that contains the delivery hosts' keys.
          - Defaults to the variable C(dsm_store_known_hosts).
        type: str
      backup_ship_kubeconfig:
        description:
          - Path to the kubeconfig file on the nodes.
          - Defaults to the variable C(dsm_kubeconfig).
        type: str
      backup_ship_cluster_id:
        description:
          - The cluster's ID in the backup store.
          - Defaults to the variable C(dsm_cluster_id).
        type: str
      backup_ship_now:
        description:
          - Whether C(ship_backups) starts a backup first.
          - Defaults to the variable C(dsm_backup_now).
        type: bool
      backup_ship_now_argv:
        description:
          - The vendor's command for starting a backup on a member.
          - Defaults to the variable C(dsm_backup_now_argv).
        type: list
        elements: str
      backup_ship_scheduled:
        description:
          - Regular expression that matches the names of DSM's scheduled backup jobs.
          - Defaults to the variable C(dsm_backup_scheduled).
        type: str
      backup_ship_cron_schedule:
        description:
          - DSM's backup schedule in cron format and UTC, as set in C(config.yaml). It is used to record when each
            scheduled snapshot started.
          - Defaults to the variable C(dsm_backup_schedule), else C(dsm_backup).
        type: str
        version_added: 0.2.0
      backup_ship_wait:
        description: How long to wait for a backup to arrive after starting it, in seconds or with a unit.
        type: raw
        default: 3600
      backup_ship_quiet:
        description:
          - A backup is considered complete once its files have not changed for this long, in seconds or with a unit.
          - Defaults to the variable C(dsm_backup_quiet).
        type: raw
      backup_ship_exclude:
        description:
          - Names of files to ignore on the delivery hosts. Wildcards are allowed.
          - Defaults to the variable C(dsm_backup_exclude).
        type: list
        elements: str
      backup_ship_hash:
        description:
          - Whether to compute checksums of new backups on the delivery hosts, to detect damage in transit.
          - Defaults to the variable C(dsm_source_hashes).
        type: bool
      backup_ship_workers:
        description: Maximum number of connections per delivery host, from 1 to 8.
        type: int
        default: 8
      backup_ship_rate_limit:
        description:
          - Maximum combined transfer rate of all connections, in bytes per second.
          - If set to C(0), the rate is unlimited unless C(dsm_bandwidth_limit) is set.
        type: int
        default: 0
      backup_ship_golden_for:
        description:
          - Name of a node. The role fails unless it receives a backup that this node can decrypt (a golden backup). Not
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
          - Refusals to override. Specify each one exactly as the refusal prints it.
          - Defaults to the variable C(dsm_accept).
        type: list
        elements: str
      backup_ship_run_id:
        description:
          - Run ID that is recorded in the journals and the event log.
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
          - CA file on the controller that is used to verify the DSM API certificates.
          - Defaults to the variable C(dsm_api_ca).
        type: str
      backup_ship_api_host:
        description:
          - Host that sends requests to the DSM API.
          - Defaults to the variable C(dsm_api_host), else C(dsm_control_host).
        type: str
  alone:
    short_description: Ship backups to the backup store without querying the members
    description:
      - Use this entry point on a backup store that pulls backups on a systemd timer. Backups are assigned to the
        cluster that was recorded by an earlier run with access to the members. The role refuses to run while a DR node
        is being prepared, because it cannot determine the current members.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    options:
      backup_ship_store:
        description:
          - Inventory name of the backup store.
          - Defaults to the host that the role runs on.
        type: str
      backup_ship_store_path:
        description:
          - Root directory of the backup store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      backup_ship_cluster_id:
        description:
          - The cluster's ID in the backup store.
          - Defaults to the variable C(dsm_cluster_id).
        type: str
      backup_ship_sources:
        description: Directories to which production delivers its backups.
        type: list
        elements: dict
        default: []
