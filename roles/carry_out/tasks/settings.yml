# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Saved to avoid evaluating them for every task.
- name: Read the settings
  ansible.builtin.set_fact:
    __carry_out_api_ca: >-
      {{ 'dsm_api_ca' | kmsops.fortanix_dsm._setting
         | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true)) }}
    __carry_out_api_host: "{{ 'dsm_api_host' | kmsops.fortanix_dsm._setting }}"
    __carry_out_began: "{{ __dsm_recovery_began | default(now().timestamp()) }}"
    __carry_out_command_seconds: 0
    __carry_out_time_to_serve: {}
    __carry_out_config_path: "{{ 'dsm_config_path' | kmsops.fortanix_dsm._setting }}"
    __carry_out_service_address: "{{ 'dsm_service_address' | kmsops.fortanix_dsm._setting | trim }}"
    __carry_out_service_name: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting | trim }}"
    __carry_out_nodes: "{{ ('known_nodes' | kmsops.fortanix_dsm._site + carry_out_hosts) | unique }}"
    __carry_out_sources: >-
      {{ carry_out_sources | kmsops.fortanix_dsm._merge_sources(
           __carry_out_recovery_sources, 'dsm_former_sources' | kmsops.fortanix_dsm._setting, carry_out_store,
           is_outdated='is_outdated' | kmsops.fortanix_dsm._site) }}
    # The inventory may define the store's variables for that host only.
    __carry_out_store: "{{ carry_out_store }}"
    # Ansible refuses an empty delegate_to even in a task that is skipped because there is no store.
    __carry_out_store_host: "{{ carry_out_store | default(inventory_hostname, true) }}"
    __carry_out_cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting(carry_out_store) | string }}"
    __carry_out_store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(carry_out_store) }}"
    __carry_out_store_key: "{{ 'dsm_store_key_file' | kmsops.fortanix_dsm._setting(carry_out_store) }}"
    __carry_out_store_python: "{{ 'dsm_store_python' | kmsops.fortanix_dsm._setting(carry_out_store) }}"
    __carry_out_known_hosts: "{{ 'dsm_store_known_hosts' | kmsops.fortanix_dsm._setting(carry_out_store) }}"
