# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Ship backups to the store
    description:
      - Gathers the cluster state, optionally writes the canary and starts a backup, then pulls new backups from the
        delivery hosts, publishes them and verifies every byte. Runs on the store or delegates to it.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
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
      backup_ship_store_path: {type: str, description: Taken from C(dsm_store_path).}
      backup_ship_store_python: {type: str, description: Taken from C(dsm_store_python).}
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
            description: The bucket that C(path) is in, in place of a host. See C(docs/buckets.md).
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
      backup_ship_key_file: {type: str, description: Taken from C(dsm_store_key_file).}
      backup_ship_known_hosts: {type: str, description: Taken from C(dsm_store_known_hosts).}
      backup_ship_kubeconfig: {type: str, description: Taken from C(dsm_kubeconfig).}
      backup_ship_cluster_id: {type: str, description: Taken from C(dsm_cluster_id).}
      backup_ship_now: {type: bool, description: Taken from C(dsm_backup_now).}
      backup_ship_now_argv: {type: list, elements: str, description: Taken from C(dsm_backup_now_argv).}
      backup_ship_scheduled: {type: str, description: Taken from C(dsm_backup_scheduled).}
      backup_ship_cron_schedule:
        description:
          - Cron schedule of DSM's own backups as in config.yaml, in UTC. The start of their snapshots is recorded by it.
          - Taken from C(dsm_backup_schedule), else C(dsm_backup).
        type: str
        version_added: 0.2.0
      backup_ship_wait:
        description: Time to wait until a started backup arrives, in seconds.
        type: int
        default: 3600
      backup_ship_quiet: {type: int, description: Taken from C(dsm_backup_quiet).}
      backup_ship_exclude: {type: list, elements: str, description: Taken from C(dsm_backup_exclude).}
      backup_ship_hash: {type: bool, description: Taken from C(dsm_source_hashes).}
      backup_ship_workers:
        description: Maximum number of connections to one delivery host, 1 to 8.
        type: int
        default: 8
      backup_ship_rate_limit:
        description: Maximum transfer rate of all connections together, in bytes per second. C(0) means no limit.
        type: int
        default: 0
      backup_ship_golden_for:
        description:
          - Name of a node. The role fails unless a backup arrives that this node can open (a golden backup). Not
            checked when empty.
        type: str
        default: ''
      backup_ship_metrics: {type: str, description: Taken from C(dsm_store_metrics).}
      backup_ship_accept: {type: list, elements: str, description: Taken from C(dsm_accept).}
      backup_ship_run_id: {type: str, description: Taken from C(dsm_run_id).}
      backup_ship_canary: {type: str, description: Taken from C(dsm_canary_name).}
      backup_ship_service_name: {type: str, description: Taken from C(dsm_service_name).}
      backup_ship_api_key:
        description:
          - API key of the DSM app that owns the canary keys.
          - Taken from C(dsm_api_key).
        type: str
        no_log: true
      backup_ship_api_ca: {type: str, description: Taken from C(dsm_api_ca).}
      backup_ship_api_host: {type: str, description: Taken from C(dsm_api_host) or C(dsm_control_host).}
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
      backup_ship_store_path: {type: str, description: Taken from C(dsm_store_path).}
      backup_ship_cluster_id: {type: str, description: Taken from C(dsm_cluster_id).}
      backup_ship_sources:
        description: Directories that production delivers its backups to.
        type: list
        elements: dict
        default: []
