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
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Set up the store
        hosts: my_store
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.backup_store
            vars:
              backup_store_sources:
                - {name: fra-landing, address: 192.0.2.50, user: dsmbackup, path: /home/dsmbackup/backup/*}
    options:
      backup_store_path:
        description:
          - Root directory of the backup store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      backup_store_venv:
        description:
          - Path to the Python virtual environment on the backup store.
          - Defaults to the variable C(dsm_store_venv).
        type: str
      backup_store_wheelhouse:
        description:
          - Directory on the controller that contains Python wheels, for a backup store without internet access.
          - Defaults to the variable C(dsm_store_wheelhouse).
        type: str
      backup_store_system_python:
        description: Python interpreter used to create the virtual environment. Version 3.9 or later is required.
        type: str
        default: /usr/bin/python3
      backup_store_etc:
        description: Directory for the SSH key and the known hosts file.
        type: str
        default: /etc/kmsops
      backup_store_key_file:
        description:
          - SSH private key that the backup store uses to pull backups.
          - Defaults to the variable C(dsm_store_key_file).
        type: str
      backup_store_known_hosts:
        description:
          - Known hosts file that contains the delivery hosts' keys.
          - Defaults to the variable C(dsm_store_known_hosts).
        type: str
      backup_store_sources:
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
      backup_store_bucket_credentials:
        description:
          - Read-only credentials, keyed by bucket name. Keep them in a vault.
          - Defaults to the variable C(dsm_bucket_credentials).
        type: dict
        no_log: true
      backup_store_authorize:
        description: Whether to add the store's public key to C(authorized_keys) on the delivery hosts, or on the other
          store.
        type: bool
        default: true
      backup_store_datacenter:
        description:
          - The host's data centre.
          - Defaults to the variable C(dsm_datacenter).
        type: str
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
      backup_store_metrics:
        description:
          - OpenMetrics file to write.
          - Defaults to the variable C(dsm_store_metrics).
        type: str
      backup_store_drop_user:
        description:
          - SFTP-only account that DSM uses to deliver backups directly to the backup store.
          - Defaults to the variable C(dsm_drop_user).
        type: str
      backup_store_drop_state:
        description:
          - Whether the delivery account should exist. C(absent) removes the account, its keys and its sshd
            configuration, but keeps backups that have not been pulled yet.
          - Defaults to the variable C(dsm_drop_state), else C(present).
        type: str
        choices:
          - present
          - absent
      backup_store_drop_path:
        description:
          - Chroot directory for C(dsm_drop_user).
          - Defaults to the variable C(dsm_drop_path).
        type: str
      backup_store_drop_keys:
        description:
          - Public SSH keys for C(dsm_drop_user).
          - Defaults to the variable C(dsm_drop_keys).
        type: list
        elements: str
      backup_store_ssh_service:
        description: Name of the sshd systemd unit on the backup store. The role also tries C(sshd), the name used on
          RHEL and SUSE.
        type: str
        default: ssh
      backup_store_second:
        description: Whether this is a second store, which replicates from the store in C(backup_store_sources).
        type: bool
        default: false
      backup_store_leave_timers:
        description: Whether to leave existing timers unchanged. This option is used when one backup store is repaired
          from another.
        type: bool
        default: false
      backup_store_timers:
        description:
          - Jobs that the backup store runs on systemd timers. Timers that this role installed earlier are removed if
            they are not listed.
          - Defaults to the variable C(dsm_store_timers).
        type: list
        elements: dict
        options:
          job:
            description:
              - C(ship) pulls new backups, C(replicate) pulls from another store, C(verify) verifies the stored backups,
                and C(prune) deletes expired backups.
            type: str
            required: true
            choices:
              - ship
              - replicate
              - verify
              - prune
          calendar:
            description: Schedule in UTC, in systemd's C(OnCalendar) format. See C(man systemd.time).
            type: str
            required: true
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
      backup_store_timer_on_failure:
        description:
          - Systemd unit to start when a timer job fails.
          - Defaults to the variable C(dsm_timer_on_failure).
        type: str
