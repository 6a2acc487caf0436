# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
discover_kubeconfig: "{{ dsm_kubeconfig | default('/etc/kubernetes/admin.conf', true) }}"
discover_node_api_ca: "{{ dsm_node_api_ca | default('', true) }}"
discover_service_name: "{{ dsm_service_name | default('', true) }}"
discover_config_path: "{{ dsm_config_path | default('/etc/dsm/config.yaml', true) }}"
discover_directory: "{{ dsm_discover_directory | default('inventory', true) }}"
discover_replace: "{{ dsm_discover_replace | default(false, true) }}"
discover_files_host: "{{ dsm_control_host | default('localhost', true) }}"
discover_output: "{{ dsm_discover_output | default('', true) }}"
discover_groups: {}
discover_articles: https://support.fortanix.com/docs/
discover_production_hosts: []
discover_inventory_outdated: false
discover_new_groups: {}
discover_restore_steps: "{{ dsm_restore_steps | default([], true) }}"
discover_apply_config_argv: "{{ dsm_apply_config_argv | default([], true) }}"
discover_backup_now_argv: "{{ dsm_backup_now_argv | default([], true) }}"
discover_isolate_argv: "{{ dsm_isolate_argv | default([], true) }}"
discover_unisolate_argv: "{{ dsm_unisolate_argv | default([], true) }}"
discover_open_service_steps: "{{ dsm_open_service_steps | default([], true) }}"
discover_controller_host: "{{ dsm_isolate_host | default(dsm_control_host | default('localhost', true), true) }}"
