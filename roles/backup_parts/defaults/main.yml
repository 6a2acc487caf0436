# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
backup_parts_members: []
backup_parts_store: "{{ inventory_hostname }}"
backup_parts_store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(backup_parts_store) }}"
backup_parts_cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting(backup_parts_store) | string }}"
backup_parts_kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting }}"
backup_parts_config_path: "{{ 'dsm_config_path' | kmsops.fortanix_dsm._setting }}"
backup_parts_recipients: >-
  {{ 'dsm_escrow_recipients' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_item_list
     | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true)) }}
backup_parts_secrets_bundle: >-
  {{ 'dsm_secrets_bundle' | kmsops.fortanix_dsm._setting
     | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true)) }}
backup_parts_directory: /var/lib/kmsops/escrow
backup_parts_run_id: "{{ 'dsm_run_id' | kmsops.fortanix_dsm._setting | string }}"
