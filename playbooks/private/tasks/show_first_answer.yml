# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Sets the fact __dsm_first_status on localhost. Slow endpoints are given more time during observation, and errors are reported by
# the final status query.
- name: Query the API on each node and at the service name
  kmsops.fortanix_dsm.health_info:
    endpoints: "{{ __dsm_nodes | kmsops.fortanix_dsm._list_api_endpoints(hostvars, host=__dsm_service) }}"
    service_name: "{{ __dsm_service | default(omit, true) }}"
    service_port: "{{ 'dsm_appliance' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._read_api_port(of_service=true) }}"
    ca_path: >-
      {{ 'dsm_api_ca' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true))
         | default(omit, true) }}
    api_key: "{{ 'dsm_api_key' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
    timeout: 1
  delegate_to: "{{ __dsm_api_host }}"
  become: "{{ __dsm_api_host | kmsops.fortanix_dsm._become(hostvars) }}"
  failed_when: false
  ignore_unreachable: true
  ignore_errors: true
  vars:
    __dsm_service: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting | trim }}"
    __dsm_probes_for_status: true
    ansible_become: null
    ansible_ssh_timeout: 5
  register: __dsm_first_probe

- name: Show the initial status
  kmsops.fortanix_dsm.show:
    details: "{{ __dsm_first_probe | kmsops.fortanix_dsm._format_first_answer(__dsm_nodes, __dsm_api_host) }}"
  no_log: false
  vars:
    __dsm_shows_at_once: true

- name: Select the nodes that will probe the unreachable nodes
  ansible.builtin.set_fact:
    __dsm_first_status: "{{ __dsm_nodes | kmsops.fortanix_dsm._build_cluster_status(hostvars, {__dsm_api_host: __dsm_first_probe}) }}"
  # An inventory may list the controller as 127.0.0.1.
  delegate_to: "{{ hostvars.localhost.inventory_hostname }}"
  delegate_facts: true
