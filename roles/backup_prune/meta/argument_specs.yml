# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Delete backups that have expired under the retention policy
    description:
      - Applies the retention policy to every backup of a cluster in the store, shows the plan with all reasons, and
        deletes the expired backups.
      - The newest verified copies, pinned backups, backups that are being read, and the last backup that a DR node can
        decrypt are always kept.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Delete backups older than 30 days, but keep seven verified copies
        hosts: my_store
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.backup_prune
            vars:
              backup_prune_keep: 7
              backup_prune_max_age: 30d
    options:
      backup_prune_store:
        description:
          - Inventory host of the store.
          - Defaults to the host that the role runs on.
        type: str
      backup_prune_store_path:
        description:
          - Directory of the store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      backup_prune_cluster_id:
        description:
          - ID of the cluster in the store.
          - Defaults to the variable C(dsm_cluster_id).
        type: str
      backup_prune_keep:
        description:
          - Number of newest verified copies that are always kept.
          - Defaults to the variable C(dsm_keep).
        type: int
      backup_prune_max_copies:
        description:
          - Delete a backup once this many newer verified copies exist. No limit when 0.
          - Defaults to the variable C(dsm_max_copies).
        type: int
      backup_prune_max_age:
        description:
          - Delete backups older than this, in seconds or with a unit. No age limit when 0.
          - Defaults to the variable C(dsm_max_age).
        type: raw
      backup_prune_keep_within:
        description:
          - Backups younger than this are not deleted because of C(backup_prune_max_copies), in seconds or with a unit.
          - With C(0), C(dsm_keep_within) applies.
        type: raw
        default: 0
      backup_prune_keep_history:
        description:
          - Numbers of C(daily), C(weekly) and C(monthly) backups that stay after they have expired.
          - Defaults to the variable C(dsm_keep_history).
        type: dict
      backup_prune_failed_grace:
        description: Time that a copy which failed verification is kept for repair, in seconds or with a unit.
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
          - Expected growth of the next backup, as a fraction of the size of the newest one. Used to compute the space
            to keep free.
        type: float
        default: 0.1
      backup_prune_for_space:
        description: Whether to delete surplus backups when there is not enough free space for the next one.
        type: bool
        default: true
      backup_prune_require:
        description:
          - Parts that a backup must have besides its data, for example C(config).
          - Defaults to the variable C(dsm_required_parts).
        type: list
        elements: str
      backup_prune_metrics:
        description:
          - OpenMetrics file to write.
          - Defaults to the variable C(dsm_store_metrics).
        type: str
      backup_prune_accept:
        description:
          - Reasons to accept, as a refusal prints them.
          - Defaults to the variable C(dsm_accept).
        type: list
        elements: str
      backup_prune_run_id:
        description:
          - Identifier of the run in the journals and in the event log.
          - Defaults to the variable C(dsm_run_id).
        type: str
      backup_prune_rotated_at:
        description:
          - Time of the last rotation of the cluster master key, in UTC.
          - Defaults to the variable C(dsm_master_key_rotated_at).
        type: str
