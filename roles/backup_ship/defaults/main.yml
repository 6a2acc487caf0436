# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __dsm_options is only set while role carry_out calls this role. It has the options of the role that people use.
backup_ship_members: []
backup_ship_store: "{{ inventory_hostname }}"
backup_ship_store_path: >-
  {{ __dsm_options.dsm_store_path | default(hostvars[backup_ship_store].dsm_store_path, true) | default(dsm_store_path, true)
     | default('/srv/dsm-store', true) }}
backup_ship_store_python: >-
  {{ __dsm_options.dsm_store_python | default(hostvars[backup_ship_store].dsm_store_python, true) | default(dsm_store_python, true)
     | default('/opt/kmsops/store-venv/bin/python3', true) }}
backup_ship_sources: []
backup_ship_key_file: >-
  {{ __dsm_options.dsm_store_key_file | default(hostvars[backup_ship_store].dsm_store_key_file, true) | default(dsm_store_key_file, true)
     | default('/etc/kmsops/pull_ed25519', true) }}
backup_ship_known_hosts: >-
  {{ hostvars[backup_ship_store].dsm_store_known_hosts | default(dsm_store_known_hosts, true)
     | default('/etc/kmsops/known_hosts', true) }}
backup_ship_kubeconfig: "{{ __dsm_options.dsm_kubeconfig | default(dsm_kubeconfig) | default('/etc/kubernetes/admin.conf', true) }}"
backup_ship_cluster_id: >-
  {{ __dsm_options.dsm_cluster_id | default(hostvars[backup_ship_store].dsm_cluster_id, true) | default(dsm_cluster_id, true)
     | default('', true) | string }}
backup_ship_now: "{{ dsm_backup_now | default(false, true) }}"
backup_ship_now_argv: "{{ __dsm_options.dsm_backup_now_argv | default(dsm_backup_now_argv) | default([], true) }}"
backup_ship_scheduled: "{{ dsm_backup_scheduled | default('backup', true) }}"
backup_ship_cron_schedule: "{{ dsm_backup_schedule | default((dsm_backup | default({}, true)).cron_schedule | default('', true), true) }}"
backup_ship_wait: 3600
backup_ship_quiet: "{{ dsm_backup_quiet | default('') | kmsops.fortanix_dsm.dsm_or(60) }}"
backup_ship_exclude: "{{ dsm_backup_exclude | default([], true) | kmsops.fortanix_dsm.dsm_items }}"
backup_ship_hash: "{{ dsm_source_hashes | default('') | kmsops.fortanix_dsm.dsm_or(true) }}"
backup_ship_workers: 8
backup_ship_rate_limit: 0
backup_ship_golden_for: ''
backup_ship_metrics: "{{ dsm_store_metrics | default('', true) }}"
backup_ship_accept: "{{ dsm_accept | default([], true) | kmsops.fortanix_dsm.dsm_codes }}"
backup_ship_run_id: "{{ dsm_run_id | default('', true) | string }}"
backup_ship_canary: "{{ __dsm_options.dsm_canary_name | default(dsm_canary_name) | default('kmsops-canary', true) }}"
backup_ship_service_name: "{{ __dsm_options.dsm_service_name | default(dsm_service_name) | default('', true) }}"
backup_ship_api_key: "{{ __dsm_options.dsm_api_key | default(dsm_api_key) | default('', true) }}"
backup_ship_api_ca: >-
  {{ __dsm_options.dsm_api_ca | default(dsm_api_ca) | default('', true)
     | kmsops.fortanix_dsm.dsm_controller_path(ansible_inventory_sources | default([], true)) }}
backup_ship_api_host: "{{ __dsm_options.dsm_api_host | default(dsm_api_host) | default(dsm_control_host | default('localhost', true), true) }}"
