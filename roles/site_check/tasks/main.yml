# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Select the cluster, and check the names of the -e options
  kmsops.fortanix_dsm.role_selection:
    role: "{{ site_check_role }}"
  no_log: false
  run_once: true
  register: __site_check_selection

- name: Fail if the role would change several nodes at once, or if the cluster cannot be determined
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ __site_check_selection.reasons }}"
  no_log: false

- name: Compare the store's event log with the inventory
  ansible.builtin.include_tasks: read_event_log.yml
  when: __site_check_selection.reads_event_log

- name: Check whether another cluster is running alongside production
  ansible.builtin.include_tasks: find_other_clusters.yml
  when: __site_check_selection.reads_event_log and __dsm_event_log.probes | length > 0

- name: Fail if the inventory is incomplete or has production nodes among the DR nodes
  kmsops.fortanix_dsm.inventory_check:
    role: "{{ site_check_role }}"
  no_log: false
