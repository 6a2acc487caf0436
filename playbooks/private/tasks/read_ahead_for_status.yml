# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# While the play waits for unreachable hosts, query the other hosts in advance. The status role reuses any matching results.
- name: Probe the unreachable nodes from this node
  ansible.builtin.import_role:
    name: kmsops.fortanix_dsm.cluster_status
    tasks_from: ask_again.yml
    rolespec_validate: false
  vars:
    cluster_status_nodes: "{{ __dsm_nodes }}"
    cluster_status_store: ''
    __cluster_status_decided: "{{ __dsm_ahead }}"
    __cluster_status_has_observed: true

- name: End the play for the node
  ansible.builtin.meta: end_host
  when: inventory_hostname not in __dsm_asking

- name: Read the store's addresses for the readiness role
  kmsops.fortanix_dsm.cluster_info:
    timeout: 10
  failed_when: false
  ignore_unreachable: true
  vars:
    __dsm_node_options: true
    __dsm_skip_if_silent: true
    __dsm_reuse_seconds: 60
