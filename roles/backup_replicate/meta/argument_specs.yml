# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Replicate backups to a second store and repair damaged copies
    description:
      - Pulls missing backups from the other backup store, verifies them in full, and replaces local copies that failed
        verification.
      - Only read access to the other store is required. Backups that are deleted from the other store are kept in this
        store.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Replicate backups to a second store
        hosts: my_second_store
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.backup_replicate
            vars:
              backup_replicate_other: {name: oor-store, address: 203.0.113.50, user: root, path: /srv/dsm-store}
    options:
      backup_replicate_other:
        description:
          - The backup store to replicate from. C(name) is its display name. C(address), C(port) and C(user) specify the
            SSH connection, and C(path) is that store's root directory. If C(address) is omitted, C(path) is a directory
            on this host.
        type: dict
        required: true
      backup_replicate_state:
        description:
          - C(replicated) copies missing backups and repairs damaged copies. C(repaired) only repairs damaged copies.
          - Defaults to the variable C(dsm_replicate_state).
        type: str
      backup_replicate_store:
        description:
          - Inventory name of the backup store to replicate to.
          - Defaults to the host that the role runs on.
        type: str
      backup_replicate_store_path:
        description:
          - Root directory of the backup store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      backup_replicate_store_python:
        description:
          - Python interpreter on the backup store. It must have paramiko installed.
          - Defaults to the variable C(dsm_store_python).
        type: str
      backup_replicate_cluster_id:
        description:
          - The cluster's ID in the backup store.
          - Defaults to the variable C(dsm_cluster_id).
        type: str
      backup_replicate_new_cluster:
        description: Whether this backup store may receive backups from a second cluster.
        type: bool
        default: false
      backup_replicate_key_file:
        description:
          - SSH private key that the backup store uses to pull backups.
          - Defaults to the variable C(dsm_store_key_file).
        type: str
      backup_replicate_known_hosts:
        description: Known hosts file that contains the other store's host key.
        type: str
        default: /etc/kmsops/other_known_hosts
      backup_replicate_workers:
        description: Maximum number of parallel connections.
        type: int
        default: 8
      backup_replicate_rate_limit:
        description:
          - Maximum transfer rate in bytes per second.
          - If set to C(0), the rate is unlimited unless C(dsm_bandwidth_limit) is set.
        type: int
        default: 0
      backup_replicate_accept:
        description:
          - Refusals to override. Specify each one exactly as the refusal prints it.
          - Defaults to the variable C(dsm_accept).
        type: list
        elements: str
      backup_replicate_run_id:
        description:
          - Run ID that is recorded in the journals and the event log.
          - Defaults to the variable C(dsm_run_id).
        type: str
