# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Start the join on the node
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
    token: "{{ __join_node_token.token }}"
    token_expires: "{{ __join_node_token.expires | default(omit, true) }}"
    datacenter: "{{ __join_node_plan.datacenter | default(omit, true) }}"
    trial: "{{ join_node_trial | default(omit, true) }}"
    serving: "{{ join_node_serving }}"
    timeout: "{{ join_node_timeout }}"
    wait: false
    watch: "{{ __join_node_is_running }}"
  delegate_to: "{{ join_node_host }}"
  register: __join_node_started
