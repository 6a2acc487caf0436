# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Entry point for the cluster_status playbook, whose play ends with this role.
- name: Check how the role is called
  kmsops.fortanix_dsm.role_check:
    role: cluster_status
  no_log: false
  run_once: true
  register: __dsm_call

- name: Query each node
  ansible.builtin.import_tasks: ask_first.yml

# Every skipped task costs time on every host. The first host runs the tasks that run once.
- name: End the play on the hosts that do not repeat the query
  ansible.builtin.meta: end_host
  when: inventory_hostname not in __cluster_status_first.checkers + ansible_play_batch[:1]

- name: Repeat the query from other hosts, and show the result
  ansible.builtin.import_tasks: ask_again.yml
