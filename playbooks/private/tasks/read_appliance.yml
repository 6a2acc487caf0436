# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Inspect the host
  kmsops.fortanix_dsm.appliance_info:
    config_path: "{{ 'dsm_config_path' | kmsops.fortanix_dsm._setting }}"
    store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting }}"
  ignore_unreachable: true
  failed_when: false
  register: __dsm_appliance_read

- name: Find out where DSM delivers its backups
  kmsops.fortanix_dsm.appliance_report:
    hosts: "{{ ansible_play_hosts_all }}"
  run_once: true
  register: __dsm_appliance_report

- name: List the deliveries
  kmsops.fortanix_dsm.appliance_info:
    deliveries: "{{ __dsm_appliance_report.delivery_paths }}"
    store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting }}"
  ignore_unreachable: true
  failed_when: false
  when:
    - __dsm_appliance_report.delivery_paths | length > 0
    - not __dsm_appliance_read.answers.installed | default(true)
  register: __dsm_deliveries_read
