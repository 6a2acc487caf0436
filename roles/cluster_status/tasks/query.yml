# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory, unless a playbook of the collection has done so
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.site_check
    rolespec_validate: false
  vars:
    site_check_role: cluster_status
  when: "'cluster_status' | kmsops.fortanix_dsm._is_called_directly"

# A load balancer hides nodes that are down and read-only data centres, so each node is queried at its own address.
- name: Query each node
  kmsops.fortanix_dsm.health_info:
    endpoints: "{{ __cluster_status_endpoints }}"
    ca_path: "{{ __cluster_status_api_ca | default(omit, true) }}"
    api_key: "{{ 'dsm_api_key' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
    timeout: "{{ 'cluster_status_timeout' | kmsops.fortanix_dsm._seconds }}"
  delegate_to: "{{ 'dsm_api_host' | kmsops.fortanix_dsm._setting }}"
  become: "{{ 'dsm_api_host' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._become(hostvars) }}"
  run_once: true
  ignore_unreachable: true
  any_errors_fatal: false
  vars:
    __dsm_node_options: true
    ansible_become: null
    __dsm_skip_if_silent: true
    __dsm_probes_for_status: "{{ __cluster_status_has_observed | default(false) }}"
  failed_when: false
  register: __cluster_status_first

- name: Select the nodes and hosts for a second query
  ansible.builtin.set_fact:
    __cluster_status_decided: "{{ __cluster_status_before }}"
  run_once: true

- name: Repeat the query from other hosts
  ansible.builtin.import_tasks: ask_again.yml

- name: Combine the node states with the outstanding work
  ansible.builtin.set_fact:
    __dsm_status: "{{ __cluster_status_now }}"
  run_once: true

- name: Return the state of the cluster
  ansible.builtin.set_fact:
    cluster_status_found: "{{ __dsm_status.found }}"
  run_once: true

# An interim status is printed, but stays out of the summary.
- name: Show the result
  kmsops.fortanix_dsm.show:
    fields: "{{ {} if __cluster_status_is_interim | default(false) else __dsm_status.fields }}"
    details: >-
      {{ cluster_status_found.report if ansible_verbosity
         else cluster_status_found.answer if __cluster_status_is_interim | default(false) else [] }}
  no_log: false
  run_once: true
