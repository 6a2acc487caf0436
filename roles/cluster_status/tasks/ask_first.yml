# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Query each node at its own address
  kmsops.fortanix_dsm.status_probe:
    nodes: "{{ cluster_status_nodes }}"
    timeout: "{{ 'cluster_status_timeout' | kmsops.fortanix_dsm._seconds }}"
    has_observed: "{{ __dsm_is_status | default(false) }}"
    store: "{{ cluster_status_store }}"
  delegate_to: "{{ 'dsm_api_host' | kmsops.fortanix_dsm._setting }}"
  become: "{{ 'dsm_api_host' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  run_once: true
  register: __cluster_status_first
