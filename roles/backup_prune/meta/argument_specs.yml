# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Delete backups that have expired under the retention policy
    description:
      - Applies the retention policy to all of a cluster's stored backups, shows the plan with the reason for each
        decision, and deletes the expired backups.
      - The role always keeps the newest verified copies, pinned backups, backups that are being read, and the last
        backup that a DR node can decrypt.
      # `make pages` writes the rest of the description from the table of settings.
      - The role reads the following variables. Set them in the inventory, on the play or on the role.
      - 'C(dsm_master_key_rotated_at): The time of the last cluster master key rotation, in UTC.'
      - 'C(dsm_required_parts): The parts that a backup must include in addition to its data, such as C(config).'
      - 'C(dsm_max_age): The age after which backups are deleted.'
      - 'C(dsm_max_copies): The limit on the number of backups.'
      - 'C(dsm_keep): The number of most recent verified backups that are always kept.'
      - 'C(dsm_keep_within): Backups that are younger than this age are never deleted because of C(dsm_max_copies).'
      - 'C(dsm_keep_history): The number of C(daily), C(weekly) and C(monthly) backups to keep after they expire.'
      - 'C(dsm_store_path): The backup store''s directory.'
      - 'C(dsm_cluster_id): The cluster''s ID in the backup store.'
      - 'C(dsm_store_metrics): The OpenMetrics file (C(*.prom)) to which the backup store''s metrics are written.'
      - 'C(dsm_accept): The refusals to override, exactly as the error message prints them. It has no effect in the inventory.'
      - 'C(dsm_run_id): The run''s identifier in the journals and the event log. It has no effect in the inventory.'
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Delete backups older than 30 days, but keep seven verified copies
        hosts: dsm_store
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.backup_prune
            vars:
              dsm_keep: 7
              dsm_max_age: 30d
    options:
      backup_prune_store:
        description:
          - Inventory name of the backup store.
          - Defaults to the host that the role runs on.
        type: str
      backup_prune_failed_grace:
        description: How long to keep a copy that failed verification so that it can be repaired, in seconds or with a
          unit.
        type: raw
        default: 604800
      backup_prune_fresh_within:
        description: Suspend age-based deletion while the newest verified copy is older than this, in seconds or with a unit.
        type: raw
        default: 259200
      backup_prune_incoming_grace:
        description: Delete unfinished transfers that have not changed for this long, in seconds or with a unit.
        type: raw
        default: 604800
      backup_prune_headroom:
        description:
          - Expected growth of the next backup, as a fraction of the newest backup's size. This value is used to
            calculate how much space to keep free.
        type: float
        default: 0.1
      backup_prune_for_space:
        description: Whether to check that the next backup fits, and to delete failed, suspect and duplicate backups if it
          does not. Good backups are deleted for space only with the override C(STORE_FULL).
        type: bool
        default: true
