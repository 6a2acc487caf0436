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
      # `make pages` writes the rest of the description from the table of settings.
      - The role reads the following variables. Set them in the inventory, on the play or on the role.
      - 'C(dsm_service_name): The host name that clients use to reach DSM.'
      - 'C(dsm_backup_now_argv): The vendor''s command for starting a backup on a cluster member.'
      - 'C(dsm_api_key): The API key of the DSM app that owns the canary keys.'
      - 'C(dsm_api_host): The host that sends DSM API requests.'
      - 'C(dsm_appliance): The ways in which your appliances differ from the collection''s assumptions.'
      - 'C(dsm_kubeconfig): The path of the kubeconfig file on the nodes.'
      - 'C(dsm_api_ca): The CA file on the controller that is used to verify the DSM API''s certificates.'
      - 'C(dsm_canary_name): The name of the canary keys.'
      - 'C(dsm_backup_exclude): File names to ignore on the delivery hosts.'
      - 'C(dsm_backup_quiet): How long a backup''s files must remain unchanged before the backup is considered complete.'
      - 'C(dsm_bandwidth_limit): The bandwidth limit for everything that a backup store pulls, with a unit, such as C(100Mbit/s) or C(12.5MB/s).'
      - 'C(dsm_backup_scheduled): A regular expression that matches the names of DSM''s scheduled backup jobs.'
      - 'C(dsm_source_hashes): Whether to compute checksums of new backups on the delivery hosts, to detect damage in transit.'
      - 'C(dsm_backup_schedule): The cron schedule for backups, in UTC.'
      - 'C(dsm_backup_grace): How long after its scheduled time a backup may take to reach the store.'
      - 'C(dsm_store_path): The backup store''s directory.'
      - 'C(dsm_cluster_id): The cluster''s ID in the backup store.'
      - 'C(dsm_store_metrics): The OpenMetrics file (C(*.prom)) to which the backup store''s metrics are written.'
      - 'C(dsm_store_python): A Python interpreter on the backup store that has paramiko installed.'
      - 'C(dsm_store_key_file): The SSH private key that the backup store uses to pull backups.'
      - 'C(dsm_store_known_hosts): The known hosts file that contains the delivery hosts'' SSH keys.'
      - 'C(dsm_accept): The refusals to override, exactly as the error message prints them. It has no effect in the inventory.'
      - 'C(dsm_backup_now): Whether C(ship_backups) starts a backup first. It has no effect in the inventory.'
      - 'C(dsm_run_id): The run''s identifier in the journals and the event log. It has no effect in the inventory.'
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Ship backups to the store
        hosts: dsm_store
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.backup_ship
    options:
      backup_ship_members:
        description:
          - Inventory names of the cluster members. The list may include members that are down, which are reported as down.
          - Defaults to the production nodes, according to the inventory.
        type: list
        elements: str
      backup_ship_store:
        description:
          - Inventory name of the backup store.
          - Defaults to the host that the role runs on.
        type: str
      backup_ship_sources:
        description:
          - Directories to which production delivers its backups.
          - Defaults to all the backup sources, according to the inventory.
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
      backup_ship_wait:
        description: How long to wait for a backup to arrive after starting it, in seconds or with a unit.
        type: raw
        default: 3600
      backup_ship_workers:
        description: Maximum number of connections per delivery host, from 1 to 8.
        type: int
        default: 8
      backup_ship_golden_for:
        description:
          - Name of a node. The role fails unless it receives a backup that this node can decrypt (a golden backup). Not
            checked when empty.
        type: str
        default: ''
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
      backup_ship_sources:
        description: Directories to which production delivers its backups.
        type: list
        elements: dict
