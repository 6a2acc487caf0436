# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory, unless a playbook of the collection has done so
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.site_check
    rolespec_validate: false
  vars:
    site_check_role: recover_nodes
  when: "'recover_nodes' | kmsops.fortanix_dsm._is_called_directly"

- name: Show the state of the cluster
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.cluster_status
  vars:
    cluster_status_nodes: "{{ recover_nodes_nodes }}"
    cluster_status_store: "{{ recover_nodes_store }}"
    __cluster_status_is_interim: true

- name: Compute the deadline
  ansible.builtin.set_fact:
    __recover_nodes_deadline: "{{ now(utc=true).timestamp() + 'dsm_rejoin_timeout' | kmsops.fortanix_dsm._seconds(whole=true) }}"
  run_once: true

# Nodes rejoin by themselves when they start. Nothing is removed or restarted here. Without the second condition, Ansible
# reports the end of the wait as an unknown error.
- name: Wait until all nodes have rejoined
  kmsops.fortanix_dsm.health_info:
    endpoints: "{{ __recover_nodes_endpoints }}"
    ca_path: "{{ __recover_nodes_api_ca | default(omit, true) }}"
  delegate_to: "{{ 'dsm_api_host' | kmsops.fortanix_dsm._setting }}"
  become: "{{ 'dsm_api_host' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  run_once: true
  failed_when: false
  when:
    - not __dsm_call.is_preview
    - cluster_status_found.state != 'full'
  register: __recover_nodes_health
  until: >-
    __recover_nodes_health.summary.state | default('') == 'full'
    or now(utc=true).timestamp() + 'recover_nodes_interval' | kmsops.fortanix_dsm._seconds(whole=true) > __recover_nodes_deadline | float
  retries: "{{ 'dsm_rejoin_timeout' | kmsops.fortanix_dsm._seconds(whole=true) // 'recover_nodes_interval' | kmsops.fortanix_dsm._seconds(whole=true) + 2 }}"
  delay: "{{ 'recover_nodes_interval' | kmsops.fortanix_dsm._seconds }}"

- name: Show the state of the cluster after the wait
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.cluster_status
  vars:
    cluster_status_nodes: "{{ recover_nodes_nodes }}"
    cluster_status_store: "{{ recover_nodes_store }}"
    __cluster_status_is_interim: true
  when:
    - not __dsm_call.is_preview
    - cluster_status_found.state != 'full'

- name: Wait until each node's pods and database are ready
  kmsops.fortanix_dsm.cluster_wait_for:
    condition: member_ready
    node: "{{ 'dsm_node_name' | kmsops.fortanix_dsm._setting(__recover_nodes_node) | default(__recover_nodes_node, true) }}"
    timeout: "{{ 'recover_nodes_pod_timeout' | kmsops.fortanix_dsm._seconds }}"
  delegate_to: "{{ __recover_nodes_working | first }}"
  run_once: true
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  loop: "{{ __recover_nodes_working }}"
  loop_control:
    loop_var: __recover_nodes_node
  register: __recover_nodes_waits

- name: Find missing nodes and show the result
  kmsops.fortanix_dsm.rejoin_result:
    status: "{{ __dsm_status }}"
    waits: "{{ __recover_nodes_waits.results | default([]) }}"
  no_log: false
  run_once: true
  register: __recover_nodes_result

- name: Return the missing nodes
  ansible.builtin.set_fact:
    recover_nodes_missing: "{{ __recover_nodes_result.missing }}"
  run_once: true

- name: Fail if nodes are missing
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ __recover_nodes_result.reasons }}"
    is_refusal: false
  no_log: false
  run_once: true
  when: recover_nodes_missing | length > 0
  vars: {__dsm_is_summarised: true}
