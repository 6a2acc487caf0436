# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Delete shipped backups from the delivery hosts
    description:
      - Deletes backups from the delivery hosts once the backup store holds a verified copy.
      - A backup is deleted only if it is old enough and not among the newest, the stored copy has just been verified in
        full, and the files on the delivery host are identical to the shipped files. Matching file names are never
        sufficient. By default, nothing is deleted.
      # `make pages` writes the rest of the description from the table of settings.
      - The role reads the following variables. Set them in the inventory, on the play or on the role.
      - 'C(dsm_backup_sources_group): The inventory group of delivery hosts.'
      - 'C(dsm_source_clean_older_than): The minimum age of backups that C(clean_sources) deletes.'
      - 'C(dsm_source_clean_keep): The number of most recent backups that C(clean_sources) always keeps on each delivery host.'
      - 'C(dsm_store_path): The backup store''s directory.'
      - 'C(dsm_cluster_id): The cluster''s ID in the backup store.'
      - 'C(dsm_run_id): The run''s identifier in the journals and the event log. It has no effect in the inventory.'
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Delete shipped backups that are older than a week
        hosts: dsm_store
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.source_clean
            vars:
              dsm_source_clean_older_than: 7d
    options:
      source_clean_store:
        description:
          - Inventory name of the backup store.
          - Defaults to the host that the role runs on.
        type: str
      source_clean_sources:
        description:
          - Directories to which production delivers its backups, in the same format as C(backup_ship_sources).
          - Defaults to the delivery hosts' directories, according to the inventory.
        type: list
        elements: dict
