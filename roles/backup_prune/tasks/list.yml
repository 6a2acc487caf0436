# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check how the role is called
  kmsops.fortanix_dsm.role_check:
    role: backup_prune
    only_warn: true
  no_log: false

- name: Identify the DR nodes
  kmsops.fortanix_dsm.dr_node_identities:
  register: __backup_prune_dr_nodes

# Used by list_backups. It belongs to this role so that the reasons for keeping a backup are based on the same settings as
# pruning.
- name: Read the backups in the store
  kmsops.fortanix_dsm.backup_table:
    store: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(backup_prune_store) }}"
    cluster_id: "{{ __backup_prune_cluster_id | default(omit, true) }}"
    dr_nodes: "{{ __backup_prune_dr_nodes.names }}"
    serials: "{{ __backup_prune_dr_nodes.serials }}"
    keep: "{{ 'dsm_keep' | kmsops.fortanix_dsm._setting }}"
    max_copies: "{{ ('dsm_max_copies' | kmsops.fortanix_dsm._setting > 0) | ternary('dsm_max_copies' | kmsops.fortanix_dsm._setting, omit) }}"
    max_age: "{{ 'dsm_max_age' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
    keep_within: "{{ 'dsm_keep_within' | kmsops.fortanix_dsm._setting }}"
    keep_history: "{{ 'dsm_keep_history' | kmsops.fortanix_dsm._setting_or_default }}"
    failed_grace: "{{ backup_prune_failed_grace }}"
    fresh_within: "{{ backup_prune_fresh_within }}"
    require: "{{ __backup_prune_require }}"
    rotated_at: "{{ __backup_prune_rotated_at }}"
  register: __backup_prune_listed

- name: Show details of every backup
  kmsops.fortanix_dsm.show:
    details: "{{ __backup_prune_listed.table }}"
  no_log: false
  when: __backup_prune_listed.table != __backup_prune_listed.summary

- name: Show the result
  kmsops.fortanix_dsm.show:
    fields: "{{ __backup_prune_listed.fields }}"
  no_log: false
