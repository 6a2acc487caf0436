# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Read how the host works
  kmsops.fortanix_dsm.appliance_info:
    config_path: "{{ 'dsm_config_path' | kmsops.fortanix_dsm._setting }}"
    store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting }}"
    kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting }}"
    api_address: "{{ 'dsm_address' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
    api_host: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
    ca_path: "{{ 'dsm_node_api_ca' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
    appliance: "{{ 'dsm_appliance' | kmsops.fortanix_dsm._setting }}"
  ignore_unreachable: true
  failed_when: false
  register: __dsm_appliance_read

- name: Find out where DSM delivers its backups
  ansible.builtin.set_fact:
    __dsm_delivery_paths: "{{ (hostvars | kmsops.fortanix_dsm._appliance_read(ansible_play_hosts_all)).delivery_paths }}"
  run_once: true

- name: List the deliveries
  kmsops.fortanix_dsm.appliance_info:
    deliveries: "{{ __dsm_delivery_paths }}"
    store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting }}"
    kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting }}"
    api_address: "{{ 'dsm_address' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
    api_host: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
    ca_path: "{{ 'dsm_node_api_ca' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
    appliance: "{{ 'dsm_appliance' | kmsops.fortanix_dsm._setting }}"
  ignore_unreachable: true
  failed_when: false
  when:
    - __dsm_delivery_paths | length > 0
    - not __dsm_appliance_read.answers.installed | default(true)
  register: __dsm_deliveries_read
