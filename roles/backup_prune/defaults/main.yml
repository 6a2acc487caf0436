# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
backup_prune_store: "{{ inventory_hostname }}"
backup_prune_store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(backup_prune_store) }}"
backup_prune_cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting(backup_prune_store) | string }}"
backup_prune_keep: "{{ 'dsm_keep' | kmsops.fortanix_dsm._setting }}"
backup_prune_max_copies: "{{ 'dsm_max_copies' | kmsops.fortanix_dsm._setting }}"
backup_prune_max_age: "{{ 'dsm_max_age' | kmsops.fortanix_dsm._setting }}"
backup_prune_keep_within: 0
backup_prune_keep_history: "{{ 'dsm_keep_history' | kmsops.fortanix_dsm._setting_or_default }}"
backup_prune_failed_grace: 604800
backup_prune_fresh_within: 259200
backup_prune_incoming_grace: 604800
backup_prune_headroom: 0.1
backup_prune_for_space: true
backup_prune_require: "{{ 'dsm_required_parts' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_item_list(' ,\n') }}"
backup_prune_metrics: "{{ 'dsm_store_metrics' | kmsops.fortanix_dsm._setting }}"
backup_prune_accept: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_accepted_codes }}"
backup_prune_run_id: "{{ 'dsm_run_id' | kmsops.fortanix_dsm._setting | string }}"
backup_prune_rotated_at: "{{ 'dsm_master_key_rotated_at' | kmsops.fortanix_dsm._setting | string }}"
