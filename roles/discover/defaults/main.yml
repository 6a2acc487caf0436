# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
discover_kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting }}"
discover_node_api_ca: "{{ 'dsm_node_api_ca' | kmsops.fortanix_dsm._setting }}"
discover_service_name: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting }}"
discover_config_path: "{{ 'dsm_config_path' | kmsops.fortanix_dsm._setting }}"
discover_directory: "{{ 'dsm_discover_directory' | kmsops.fortanix_dsm._setting }}"
discover_replace: "{{ 'dsm_discover_replace' | kmsops.fortanix_dsm._setting }}"
discover_files_host: "{{ 'dsm_control_host' | kmsops.fortanix_dsm._setting }}"
discover_output: "{{ 'dsm_discover_output' | kmsops.fortanix_dsm._setting }}"
discover_groups: {}
discover_articles: https://support.fortanix.com/docs/
discover_production_hosts: []
discover_inventory_outdated: false
discover_new_groups: {}
discover_restore_steps: "{{ 'dsm_restore_steps' | kmsops.fortanix_dsm._setting }}"
discover_apply_config_argv: "{{ 'dsm_apply_config_argv' | kmsops.fortanix_dsm._setting }}"
discover_backup_now_argv: "{{ 'dsm_backup_now_argv' | kmsops.fortanix_dsm._setting }}"
discover_isolate_argv: "{{ 'dsm_isolate_argv' | kmsops.fortanix_dsm._setting }}"
discover_unisolate_argv: "{{ 'dsm_unisolate_argv' | kmsops.fortanix_dsm._setting }}"
discover_open_service_steps: "{{ 'dsm_open_service_steps' | kmsops.fortanix_dsm._setting }}"
discover_controller_host: "{{ 'dsm_isolate_host' | kmsops.fortanix_dsm._setting }}"
