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
      # `make pages` writes the rest of the description from the table of settings.
      - The role reads the following variables. Set them in the inventory, on the play or on the role.
      - 'C(dsm_second_store_group): The inventory group that contains the second backup store.'
      - 'C(dsm_bandwidth_limit): The bandwidth limit for everything that a backup store pulls, with a unit, such as C(100Mbit/s) or C(12.5MB/s).'
      - 'C(dsm_store_path): The backup store''s directory.'
      - 'C(dsm_cluster_id): The cluster''s ID in the backup store.'
      - 'C(dsm_store_python): A Python interpreter on the backup store that has paramiko installed.'
      - 'C(dsm_store_key_file): The SSH private key that the backup store uses to pull backups.'
      - 'C(dsm_accept): The refusals to override, exactly as the error message prints them. It has no effect in the inventory.'
      - 'C(dsm_replicate_state): With C(replicated), C(replicate_backups) copies missing backups and repairs damaged ones.'
      - 'C(dsm_run_id): The run''s identifier in the journals and the event log. It has no effect in the inventory.'
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Replicate backups to a second store
        hosts: dsm_second_store
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.backup_store
          - role: kmsops.fortanix_dsm.backup_replicate
    options:
      backup_replicate_other:
        description:
          - The backup store to replicate from. C(name) is its display name. C(address), C(port) and C(user) specify the SSH connection, and C(path)
            is that store's root directory. If C(address) is omitted, C(path) is a directory on this host.
          - Defaults to C(dsm_other_store), or else the first backup store, according to the inventory.
        type: dict
      backup_replicate_store:
        description:
          - Inventory name of the backup store to replicate to.
          - Defaults to the host that the role runs on.
        type: str
      backup_replicate_new_cluster:
        description: Whether this backup store may receive backups from a second cluster.
        type: bool
        default: false
      backup_replicate_known_hosts:
        description: Known hosts file that contains the other store's host key.
        type: str
        default: /etc/kmsops/other_known_hosts
      backup_replicate_workers:
        description: Maximum number of parallel connections.
        type: int
        default: 8
