# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The option, else the variable, else the default. Saved, because Ansible would evaluate them again for each task.
- name: Read the settings
  ansible.builtin.set_fact:
    __carry_out_api_ca: >-
      {{ __dsm_options.dsm_api_ca | default(dsm_api_ca) | default('', true)
         | kmsops.fortanix_dsm.dsm_controller_path(ansible_inventory_sources | default([], true)) }}
    __carry_out_api_host: "{{ __dsm_options.dsm_api_host | default(dsm_api_host) | default(__carry_out_control_host, true) }}"
    __carry_out_config_path: "{{ __dsm_options.dsm_config_path | default(dsm_config_path) | default('/etc/dsm/config.yaml', true) }}"
    __carry_out_service_address: "{{ __dsm_options.dsm_service_address | default(dsm_service_address) | default('', true) | trim }}"
    __carry_out_service_name: "{{ __dsm_options.dsm_service_name | default(dsm_service_name) | default('', true) | trim }}"
    # Any node of the inventory may belong to a production that still runs.
    __carry_out_nodes: "{{ (__carry_out_known + carry_out_hosts) | unique }}"
    __carry_out_sources: "{{ carry_out_sources }}"
    # The inventory may have the variables of the store for the store alone.
    __carry_out_store: "{{ carry_out_store }}"
    # Ansible refuses an empty delegate_to even in a task that is skipped because there is no store.
    __carry_out_store_host: "{{ carry_out_store | default(inventory_hostname, true) }}"
    __carry_out_cluster_id: >-
      {{ __dsm_options.dsm_cluster_id | default(hostvars[carry_out_store].dsm_cluster_id, true) | default(dsm_cluster_id, true)
         | default('', true) | string }}
    __carry_out_store_path: >-
      {{ __dsm_options.dsm_store_path | default(hostvars[carry_out_store].dsm_store_path, true) | default(dsm_store_path, true)
         | default('/srv/dsm-store', true) }}
    __carry_out_store_key: >-
      {{ __dsm_options.dsm_store_key_file | default(hostvars[carry_out_store].dsm_store_key_file, true) | default(dsm_store_key_file, true)
         | default('/etc/kmsops/pull_ed25519', true) }}
    __carry_out_store_python: >-
      {{ __dsm_options.dsm_store_python | default(hostvars[carry_out_store].dsm_store_python, true) | default(dsm_store_python, true)
         | default('/opt/kmsops/store-venv/bin/python3', true) }}
    __carry_out_known_hosts: >-
      {{ hostvars[carry_out_store].dsm_store_known_hosts | default(dsm_store_known_hosts, true) | default('/etc/kmsops/known_hosts', true) }}
