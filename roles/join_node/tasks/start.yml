# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Start the join on the node
  kmsops.fortanix_dsm.cluster_join:
    peer: "{{ __join_node_peer }}"
    token: "{{ __join_node_token.token }}"
    token_expires: "{{ __join_node_token.expires | default(omit, true) }}"
    members: "{{ join_node_members }}"
    node_name: "{{ __join_node_name }}"
    confirm: "{{ (join_node_confirm | length > 0) | ternary(join_node_confirm, omit) }}"
    expected_addresses: "{{ [__join_node_address] | select | list }}"
    expected_serial: "{{ __join_node_serial | default('dsm_serial' | kmsops.fortanix_dsm._setting(join_node_host), true) | default(omit, true) }}"
    datacenter: "{{ (__join_node_datacenter | length > 0) | ternary(__join_node_datacenter, omit) }}"
    own_version: "{{ __join_node_release.stdout | default(omit, true) }}"
    cluster_version: "{{ (__join_node_version | length > 0) | ternary(__join_node_version, omit) }}"
    trial: "{{ (join_node_trial | length > 0) | ternary(join_node_trial, omit) }}"
    serving: "{{ join_node_serving }}"
    guest: "{{ join_node_guest }}"
    accept: "{{ 'join_node_accept' | kmsops.fortanix_dsm._option }}"
    extra_args: "{{ 'dsm_join_extra_args' | kmsops.fortanix_dsm._setting(join_node_host) }}"
    timeout: "{{ join_node_timeout }}"
    wait: false
    watch: "{{ __join_node_waited | int > 0 }}"
  delegate_to: "{{ join_node_host }}"
  register: __join_node_started
  vars: {__dsm_node_options: true}
