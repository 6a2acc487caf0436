# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Changes nothing. Used by roles that take an irreversible step before the join, such as removing a broken node.
- name: Read the node's DSM version
  ansible.builtin.import_tasks: release.yml

# Must have the same arguments as the task in start.yml. There is no token yet.
- name: Check that the node can join
  kmsops.fortanix_dsm.cluster_join:
    peer: "{{ __join_node_peer }}"
    members: "{{ join_node_members }}"
    node_name: "{{ __join_node_name }}"
    confirm: "{{ (join_node_confirm | length > 0) | ternary(join_node_confirm, omit) }}"
    expected_addresses: "{{ [__join_node_address] | select | list }}"
    expected_serial: "{{ __join_node_serial | default('dsm_serial' | kmsops.fortanix_dsm._setting(join_node_host), true) | default(omit, true) }}"
    own_version: "{{ __join_node_release.stdout | default(omit, true) }}"
    cluster_version: "{{ (__join_node_version | length > 0) | ternary(__join_node_version, omit) }}"
    guest: "{{ join_node_guest }}"
    accept: "{{ 'join_node_accept' | kmsops.fortanix_dsm._option }}"
    extra_args: "{{ 'dsm_join_extra_args' | kmsops.fortanix_dsm._setting(join_node_host) }}"
  delegate_to: "{{ join_node_host }}"
  check_mode: true
  changed_when: false
  failed_when: false
  register: join_node_checked
  vars: {__dsm_node_options: true}
