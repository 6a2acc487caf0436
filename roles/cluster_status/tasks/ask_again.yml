# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Query unresponsive nodes from other hosts, and read the labels and the database ring
  kmsops.fortanix_dsm.status_probe:
    nodes: "{{ cluster_status_nodes }}"
    timeout: "{{ 'cluster_status_timeout' | kmsops.fortanix_dsm._seconds }}"
    has_observed: "{{ __dsm_is_status | default(false) }}"
    uncertain: "{{ __cluster_status_first.uncertain }}"
  vars:
    ansible_ssh_timeout: "{{ 'cluster_status_timeout' | kmsops.fortanix_dsm._seconds(whole=true) }}"
  when: inventory_hostname in __cluster_status_first.checkers
  register: __cluster_status_again

- name: Combine the node states with the outstanding work, and show the result
  kmsops.fortanix_dsm.status_report:
    nodes: "{{ cluster_status_nodes }}"
    first: "{{ __cluster_status_first }}"
    urgent: "{{ cluster_status_urgent }}"
    is_interim: "{{ __cluster_status_is_interim | default(false) }}"
  no_log: false
  run_once: true
  register: __dsm_status  # noqa: var-naming[no-role-prefix]

- name: Return the state of the cluster
  ansible.builtin.set_fact:
    cluster_status_found: "{{ __dsm_status.found }}"
  run_once: true
