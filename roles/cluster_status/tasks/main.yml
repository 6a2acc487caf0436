# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A load balancer hides nodes that are down and read-only data centres, so each node is queried at its own address.
- name: Query each node
  kmsops.fortanix_dsm.health_info:
    endpoints: "{{ __cluster_status_endpoints }}"
    ca_path: "{{ cluster_status_api_ca | default(omit, true) }}"
    api_key: "{{ cluster_status_api_key | default(omit, true) }}"
    timeout: "{{ 'cluster_status_timeout' | kmsops.fortanix_dsm._seconds }}"
  delegate_to: "{{ cluster_status_api_host }}"
  become: "{{ cluster_status_api_host | kmsops.fortanix_dsm._become(hostvars) }}"
  run_once: true
  ignore_unreachable: true
  any_errors_fatal: false
  vars:
    __dsm_node_options: true
    ansible_become: null
    __dsm_skip_if_silent: true
  failed_when: false
  register: __cluster_status_first

- name: Select the nodes and hosts for a second query
  ansible.builtin.set_fact:
    __cluster_status_decided: "{{ __cluster_status_before }}"
  run_once: true

# A node that does not respond to one host may be down, or that host may be disconnected.
- name: Query unresponsive nodes from other hosts and read labels and database ring
  kmsops.fortanix_dsm.health_info:
    endpoints: >-
      {{ __cluster_status_endpoints | selectattr('name', 'in', __cluster_status_decided.ask_again) | list }}
    ca_path: "{{ __cluster_status_member | ternary(cluster_status_node_api_ca, cluster_status_api_ca) | default(omit, true) }}"
    kubeconfig: "{{ __cluster_status_member | ternary(cluster_status_kubeconfig, omit) }}"
    nodetool_argv: "{{ cluster_status_nodetool_argv }}"
    timeout: "{{ 'cluster_status_timeout' | kmsops.fortanix_dsm._seconds }}"
  ignore_unreachable: true
  any_errors_fatal: false
  failed_when: false
  when: inventory_hostname in __cluster_status_places
  vars:
    __dsm_node_options: true
    __dsm_skip_if_silent: true
    ansible_ssh_timeout: "{{ 'cluster_status_timeout' | kmsops.fortanix_dsm._seconds(whole=true) }}"
  register: __cluster_status_again

- name: Determine the state of the cluster
  ansible.builtin.set_fact:
    cluster_status_found: "{{ __cluster_status_now }}"
  run_once: true

- name: Show the result
  kmsops.fortanix_dsm.show:
    answer: "{{ cluster_status_found.report }}"
  run_once: true
