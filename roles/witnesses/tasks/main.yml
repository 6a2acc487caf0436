# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Read the cluster state on every member
  kmsops.fortanix_dsm.cluster_info:
    timeout: "{{ 'witnesses_timeout' | kmsops.fortanix_dsm._seconds }}"
    config_path: "{{ 'dsm_config_path' | kmsops.fortanix_dsm._setting(__witnesses_member) }}"
    version_argv: "{{ 'dsm_version_argv' | kmsops.fortanix_dsm._setting(__witnesses_member) | default(omit, true) }}"
  delegate_to: "{{ __witnesses_member }}"
  loop: "{{ witnesses_members }}"
  loop_control:
    loop_var: __witnesses_member
  ignore_unreachable: true
  any_errors_fatal: false
  failed_when: false
  vars:
    __dsm_node_options: true
    __dsm_skip_if_silent: true
    ansible_ssh_timeout: "{{ 'witnesses_connect_timeout' | kmsops.fortanix_dsm._seconds(whole=true) }}"
    __dsm_reuse_seconds: "{{ __dsm_call.reuse_seconds }}"
    __dsm_one_of: "{{ witnesses_one_is_enough | ternary(witnesses_members, []) }}"
  register: __witnesses_asked

- name: Read the store's event log
  kmsops.fortanix_dsm.ledger:
    store: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(witnesses_store) }}"
    cluster_id: "{{ (__witnesses_cluster_id | length > 0) | ternary(__witnesses_cluster_id, omit) }}"
    fingerprint: "{{ (__witnesses_cluster_id | length == 0) | ternary(__witnesses_summary.cluster.fingerprint | default(omit), omit) }}"
    state: read
    events: false
    brief: true
  delegate_to: "{{ witnesses_store | default(inventory_hostname, true) }}"
  when:
    - witnesses_store | length > 0
    - __witnesses_cluster_id | length > 0 or __witnesses_summary.cluster.fingerprint is defined
  # In check mode the store may not exist yet, because the real run would have created it before.
  failed_when:
    - __witnesses_read is failed
    - not __dsm_call.is_preview or __witnesses_read.error_code | default('') != 'STORE_MISSING'
  vars:
    __dsm_reuse_seconds: 30
  register: __witnesses_read

- name: Select the first healthy member
  ansible.builtin.set_fact:
    witnesses_member: "{{ __witnesses_summary.member }}"
    witnesses_address: "{{ 'dsm_address' | kmsops.fortanix_dsm._setting(__witnesses_summary.member) | default(__witnesses_summary.address, true) }}"
    witnesses_cluster: "{{ __witnesses_summary.cluster }}"
    witnesses_problems: "{{ __witnesses_summary.problems }}"
    witnesses_ledger: "{{ __witnesses_read if __witnesses_read.folded is defined else {} }}"
