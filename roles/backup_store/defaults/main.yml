# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
backup_store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting }}"
backup_store_venv: "{{ 'dsm_store_venv' | kmsops.fortanix_dsm._setting }}"
backup_store_wheelhouse: >-
  {{ 'dsm_store_wheelhouse' | kmsops.fortanix_dsm._setting
     | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true)) }}
backup_store_system_python: /usr/bin/python3
backup_store_etc: /etc/kmsops
backup_store_key_file: "{{ 'dsm_store_key_file' | kmsops.fortanix_dsm._setting }}"
backup_store_known_hosts: "{{ 'dsm_store_known_hosts' | kmsops.fortanix_dsm._setting }}"
backup_store_sources: []
backup_store_bucket_credentials: "{{ 'dsm_bucket_credentials' | kmsops.fortanix_dsm._setting }}"
backup_store_authorize: true
backup_store_datacenter: "{{ 'dsm_datacenter' | kmsops.fortanix_dsm._setting | string }}"
backup_store_production_nodes: []
backup_store_requirements: requirements.txt
backup_store_metrics: "{{ 'dsm_store_metrics' | kmsops.fortanix_dsm._setting }}"
backup_store_drop_user: "{{ 'dsm_drop_user' | kmsops.fortanix_dsm._setting }}"
backup_store_drop_state: "{{ 'dsm_drop_state' | kmsops.fortanix_dsm._setting }}"
backup_store_drop_path: "{{ 'dsm_drop_path' | kmsops.fortanix_dsm._setting }}"
backup_store_drop_keys: "{{ 'dsm_drop_keys' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_item_list('\n') }}"
backup_store_ssh_service: ssh
backup_store_second: false
backup_store_timers: "{{ 'dsm_store_timers' | kmsops.fortanix_dsm._setting }}"
backup_store_leave_timers: false
backup_store_timer_requirements: timers.txt
backup_store_timer_variables: {}
backup_store_timer_spread: 300
backup_store_timer_on_failure: "{{ 'dsm_timer_on_failure' | kmsops.fortanix_dsm._setting }}"
