# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
backup_replicate_store: "{{ inventory_hostname }}"
backup_replicate_store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(backup_replicate_store) }}"
backup_replicate_store_python: "{{ 'dsm_store_python' | kmsops.fortanix_dsm._setting(backup_replicate_store) }}"
backup_replicate_state: "{{ 'dsm_replicate_state' | kmsops.fortanix_dsm._setting }}"
backup_replicate_cluster_id: >-
  {{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting(backup_replicate_store)
     | string }}
backup_replicate_new_cluster: false
backup_replicate_key_file: "{{ 'dsm_store_key_file' | kmsops.fortanix_dsm._setting(backup_replicate_store) }}"
backup_replicate_known_hosts: /etc/kmsops/other_known_hosts
backup_replicate_workers: 8
backup_replicate_rate_limit: 0
backup_replicate_accept: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_accepted_codes }}"
backup_replicate_run_id: "{{ 'dsm_run_id' | kmsops.fortanix_dsm._setting | string }}"
