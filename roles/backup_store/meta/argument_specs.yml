# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Set up a host as backup store
    description:
      - Creates the directories of the store, a Python virtual environment with paramiko (from wheels on the controller,
        so the store needs no internet access), and the SSH key that the store pulls with.
      - On the delivery hosts, the key only allows reading over SFTP. Host keys are read over the existing Ansible
        connections and pinned.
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
          - Directory of the store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      backup_store_venv:
        description:
          - Python virtual environment on the store.
          - Defaults to the variable C(dsm_store_venv).
        type: str
      backup_store_wheelhouse:
        description:
          - Directory with Python wheels on the controller, for a store without internet access.
          - Defaults to the variable C(dsm_store_wheelhouse).
        type: str
      backup_store_system_python:
        description: Python interpreter that creates the virtual environment, 3.9 or newer.
        type: str
        default: /usr/bin/python3
      backup_store_etc:
        description: Directory for the SSH key and the known hosts file.
        type: str
        default: /etc/kmsops
      backup_store_key_file:
        description:
          - SSH private key that the store pulls with.
          - Defaults to the variable C(dsm_store_key_file).
        type: str
      backup_store_known_hosts:
        description:
          - Known hosts file with the host keys of the delivery hosts.
          - Defaults to the variable C(dsm_store_known_hosts).
        type: str
      backup_store_sources:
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
      backup_store_bucket_credentials:
        description:
          - Credentials that can only read, by the name of the bucket. Keep them in a vault.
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
          - Data centre of the host.
          - Defaults to the variable C(dsm_datacenter).
        type: str
      backup_store_production_nodes:
        description: Production nodes as returned by module cluster_info.
        type: list
        elements: dict
        default: []
      backup_store_requirements:
        description:
          - Requirements file with hashes for paramiko. By default the role's own, otherwise a file on the controller.
        type: str
        default: requirements.txt
      backup_store_metrics:
        description:
          - OpenMetrics file to write.
          - Defaults to the variable C(dsm_store_metrics).
        type: str
      backup_store_drop_user:
        description:
          - SFTP-only account with which DSM delivers backups directly to the store.
          - Defaults to the variable C(dsm_drop_user).
        type: str
      backup_store_drop_state:
        description:
          - Whether the delivery account exists. C(absent) removes the account, its keys and its sshd configuration.
            Backups that were not pulled yet are kept.
          - Defaults to the variable C(dsm_drop_state), else C(present).
        type: str
        choices:
          - present
          - absent
      backup_store_drop_path:
        description:
          - Chroot directory of C(dsm_drop_user).
          - Defaults to the variable C(dsm_drop_path).
        type: str
      backup_store_drop_keys:
        description:
          - Public SSH keys of C(dsm_drop_user).
          - Defaults to the variable C(dsm_drop_keys).
        type: list
        elements: str
      backup_store_ssh_service:
        description: Name of the sshd systemd unit on the store. C(sshd) is tried, too, which is its name on RHEL and SUSE.
        type: str
        default: ssh
      backup_store_second:
        description: Whether this is a second store, which replicates from the store in C(backup_store_sources).
        type: bool
        default: false
      backup_store_leave_timers:
        description: Whether to leave existing timers unchanged. Used when a store is repaired from another one.
        type: bool
        default: false
      backup_store_timers:
        description:
          - Jobs that the store runs on systemd timers. Timers of this role that are not in the list are removed.
          - Defaults to the variable C(dsm_store_timers).
        type: list
        elements: dict
        options:
          job:
            description:
              - C(ship) pulls new backups, C(replicate) pulls from another store, C(verify) verifies the stored backups,
                C(prune) deletes expired ones.
            type: str
            required: true
            choices:
              - ship
              - replicate
              - verify
              - prune
          calendar:
            description: Schedule in UTC, in the C(OnCalendar) format of systemd (man systemd.time).
            type: str
            required: true
      backup_store_timer_requirements:
        description: Like C(backup_store_requirements), for ansible-core. Only installed when the store has timers.
        type: str
        default: timers.txt
      backup_store_timer_variables:
        description:
          - Additional variables for the timer jobs. The retention and verification settings of the inventory are passed
            automatically.
        type: dict
        default: {}
      backup_store_timer_spread:
        description: Maximum random delay of a timer job, in seconds or with a unit.
        type: raw
        default: 300
      backup_store_timer_on_failure:
        description:
          - Systemd unit to start when a timer job fails.
          - Defaults to the variable C(dsm_timer_on_failure).
        type: str
