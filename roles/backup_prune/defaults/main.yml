# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
backup_prune_store: "{{ inventory_hostname }}"
backup_prune_store_path: >-
  {{ hostvars[backup_prune_store].dsm_store_path | default(dsm_store_path, true)
     | default('/srv/dsm-store', true) }}
backup_prune_cluster_id: "{{ hostvars[backup_prune_store].dsm_cluster_id | default(dsm_cluster_id, true) | default('', true) | string }}"
backup_prune_keep: "{{ dsm_keep | default('') | kmsops.fortanix_dsm.dsm_or(3) }}"
backup_prune_max_copies: "{{ dsm_max_copies | default(0, true) }}"
backup_prune_max_age: "{{ dsm_max_age | default(0, true) }}"
backup_prune_keep_within: 0
backup_prune_failed_grace: 604800
backup_prune_fresh_within: 259200
backup_prune_incoming_grace: 604800
backup_prune_headroom: 0.1
backup_prune_for_space: true
backup_prune_require: "{{ dsm_required_parts | default([], true) | kmsops.fortanix_dsm.dsm_items(' ,\n') }}"
backup_prune_metrics: "{{ dsm_store_metrics | default('', true) }}"
backup_prune_accept: "{{ dsm_accept | default([], true) | kmsops.fortanix_dsm.dsm_codes }}"
backup_prune_run_id: "{{ dsm_run_id | default('', true) | string }}"
backup_prune_rotated_at: "{{ dsm_master_key_rotated_at | default('', true) | string }}"
