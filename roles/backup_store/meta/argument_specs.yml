# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Set up a host as a backup store
    description:
      - Creates the backup store's directories, a Python virtual environment with paramiko, and the SSH key for pulling
        backups. Packages are installed from wheels on the controller, so the store does not need internet access.
      - On the delivery hosts, the key is restricted to read-only SFTP access. Host keys are read over the existing
        Ansible connections and then pinned.
      # `make pages` writes the rest of the description from the table of settings.
      - The role reads the following variables. Set them in the inventory, on the play or on the role.
      - 'C(dsm_backup): The C(backup) section of C(config.yaml), in the format of the C(backup_config) module.'
      - 'C(dsm_recovery_sources): The locations to which a restored cluster delivers its backups.'
      - 'C(dsm_datacenter): The host''s data centre.'
      - 'C(dsm_bucket_credentials): Read-only credentials, keyed by bucket name.'
      - 'C(dsm_bandwidth_limit): The bandwidth limit for everything that a backup store pulls, with a unit, such as C(100Mbit/s) or C(12.5MB/s).'
      - 'C(dsm_former_sources): The locations to which a former production cluster delivers its backups.'
      - 'C(dsm_store_path): The backup store''s directory.'
      - 'C(dsm_cluster_id): The cluster''s ID in the backup store.'
      - 'C(dsm_store_wheelhouse): A directory of Python wheels on the controller, for a backup store without internet access.'
      - 'C(dsm_store_timers): The jobs that the backup store runs from systemd timers.'
      - 'C(dsm_timer_on_failure): The systemd unit to start when a timer job fails.'
      - 'C(dsm_store_metrics): The OpenMetrics file (C(*.prom)) to which the backup store''s metrics are written.'
      - 'C(dsm_store_venv): The Python virtual environment on the backup store.'
      - 'C(dsm_store_key_file): The SSH private key that the backup store uses to pull backups.'
      - 'C(dsm_store_known_hosts): The known hosts file that contains the delivery hosts'' SSH keys.'
      - 'C(dsm_drop_user): An SFTP-only account that DSM uses to deliver backups directly to the backup store.'
      - 'C(dsm_drop_keys): The public SSH keys for C(dsm_drop_user).'
      - 'C(dsm_drop_path): The chroot directory for C(dsm_drop_user).'
      - 'C(dsm_drop_state): Set to C(absent) to remove the C(dsm_drop_user) account.'
      - 'C(dsm_second_store_timers): The jobs that the second store runs, in the same format as C(dsm_store_timers).'
      - 'C(dsm_accept): The refusals to override, exactly as the error message prints them. It has no effect in the inventory.'
      - 'C(dsm_replicate_state): With C(replicated), C(replicate_backups) copies missing backups and repairs damaged ones.'
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Set up the store
        hosts: dsm_store
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.backup_store
    options:
      backup_store_system_python:
        description: Python interpreter used to create the virtual environment. Version 3.9 or later is required.
        type: str
        default: /usr/bin/python3
      backup_store_etc:
        description: Directory for the SSH key and the known hosts file.
        type: str
        default: /etc/kmsops
      backup_store_sources:
        description:
          - Directories to which production delivers its backups.
          - Defaults to the backup sources that are in use, or the first store if the host is the second store, according to the inventory.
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
      backup_store_authorize:
        description: Whether to add the store's public key to C(authorized_keys) on the delivery hosts, or on the other
          store.
        type: bool
        default: true
      backup_store_production_nodes:
        description: Production nodes, as returned by the C(cluster_info) module.
        type: list
        elements: dict
        default: []
      backup_store_requirements:
        description:
          - Requirements file for paramiko, including hashes. Specify a file on the controller to override the role's
            own file.
        type: str
        default: requirements.txt
      backup_store_ssh_service:
        description: Name of the sshd systemd unit on the backup store. The role also tries C(sshd), the name used on
          RHEL and SUSE.
        type: str
        default: ssh
      backup_store_second:
        description:
          - Whether this is a second store, which replicates from the store in C(backup_store_sources).
          - Defaults to whether the host is the second store, according to the inventory.
        type: bool
      backup_store_leave_timers:
        description: Whether to leave existing timers unchanged. This option is used when one backup store is repaired
          from another.
        type: bool
        default: false
      backup_store_timer_requirements:
        description: Same as C(backup_store_requirements), but for ansible-core, which is installed only if the backup
          store has timers.
        type: str
        default: timers.txt
      backup_store_timer_variables:
        description:
          - Additional variables for the timer jobs. The inventory's retention and verification settings are passed
            automatically.
        type: dict
        default: {}
      backup_store_timer_spread:
        description: Maximum random delay before a timer job starts, in seconds or with a unit.
        type: raw
        default: 300
