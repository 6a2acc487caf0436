# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
backup_ship_members: []
backup_ship_store: "{{ inventory_hostname }}"
backup_ship_store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(backup_ship_store) }}"
backup_ship_store_python: "{{ 'dsm_store_python' | kmsops.fortanix_dsm._setting(backup_ship_store) }}"
backup_ship_sources: []
backup_ship_key_file: "{{ 'dsm_store_key_file' | kmsops.fortanix_dsm._setting(backup_ship_store) }}"
backup_ship_known_hosts: "{{ 'dsm_store_known_hosts' | kmsops.fortanix_dsm._setting(backup_ship_store) }}"
backup_ship_kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting }}"
backup_ship_cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting(backup_ship_store) | string }}"
backup_ship_now: "{{ 'dsm_backup_now' | kmsops.fortanix_dsm._setting }}"
backup_ship_now_argv: "{{ 'dsm_backup_now_argv' | kmsops.fortanix_dsm._setting }}"
backup_ship_scheduled: "{{ 'dsm_backup_scheduled' | kmsops.fortanix_dsm._setting }}"
backup_ship_cron_schedule: "{{ 'dsm_backup_schedule' | kmsops.fortanix_dsm._setting }}"
backup_ship_wait: 3600
backup_ship_quiet: "{{ 'dsm_backup_quiet' | kmsops.fortanix_dsm._setting }}"
backup_ship_exclude: "{{ 'dsm_backup_exclude' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_item_list }}"
backup_ship_hash: "{{ 'dsm_source_hashes' | kmsops.fortanix_dsm._setting }}"
backup_ship_workers: 8
backup_ship_rate_limit: 0
backup_ship_golden_for: ''
backup_ship_metrics: "{{ 'dsm_store_metrics' | kmsops.fortanix_dsm._setting }}"
backup_ship_accept: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_accepted_codes }}"
backup_ship_run_id: "{{ 'dsm_run_id' | kmsops.fortanix_dsm._setting | string }}"
backup_ship_canary: "{{ 'dsm_canary_name' | kmsops.fortanix_dsm._setting }}"
backup_ship_service_name: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting }}"
backup_ship_api_key: "{{ 'dsm_api_key' | kmsops.fortanix_dsm._setting }}"
backup_ship_api_ca: >-
  {{ 'dsm_api_ca' | kmsops.fortanix_dsm._setting
     | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true)) }}
backup_ship_api_host: "{{ 'dsm_api_host' | kmsops.fortanix_dsm._setting }}"
