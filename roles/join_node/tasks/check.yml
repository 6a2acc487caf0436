# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Changes nothing. Used by roles that take an irreversible step before the join, such as removing a broken node.
- name: Determine the arguments and the node's DSM version
  ansible.builtin.import_tasks: plan.yml

# Must have the same arguments as the task in start.yml. There is no token yet.
- name: Check that the node can join
  kmsops.fortanix_dsm.cluster_join:
    peer: "{{ __join_node_plan.peer }}"
    members: "{{ join_node_members }}"
    node_name: "{{ __join_node_plan.node }}"
    expected_serial: "{{ __join_node_plan.serial }}"
    own_version: "{{ __join_node_release.stdout | default(omit, true) }}"
    cluster_version: "{{ __join_node_plan.version | default(omit, true) }}"
    guest: "{{ join_node_guest }}"
    accept: "{{ __join_node_plan.accept }}"
    extra_args: "{{ 'dsm_join_extra_args' | kmsops.fortanix_dsm._setting(join_node_host) }}"
    confirm: "{{ join_node_confirm | default(omit, true) }}"
    expected_addresses: "{{ __join_node_plan.addresses }}"
  delegate_to: "{{ join_node_host }}"
  check_mode: true
  changed_when: false
  failed_when: false
  register: join_node_checked
