# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Read the state of each node
  kmsops.fortanix_dsm.cluster_info:
    timeout: 10
    config_path: "{{ 'dsm_config_path' | kmsops.fortanix_dsm._setting(__carry_out_node) }}"
    secrets_path: "{{ 'dsm_secrets_path' | kmsops.fortanix_dsm._setting(__carry_out_node) }}"
    version_argv: "{{ 'dsm_version_argv' | kmsops.fortanix_dsm._setting(__carry_out_node) | default(omit, true) }}"
  delegate_to: "{{ __carry_out_node }}"
  loop: "{{ __carry_out_ask.hosts }}"
  loop_control:
    loop_var: __carry_out_node
  ignore_unreachable: true
  any_errors_fatal: false
  failed_when: false
  vars:
    __dsm_node_options: true
    ansible_ssh_timeout: 5
    __dsm_skip_if_silent: true
    __dsm_begins_observation: true
    __dsm_takes_read_back: true
    __dsm_reuse_seconds: "{{ __carry_out_ask.reuse | default(0) }}"
    __dsm_spoken_for_by: "{{ __carry_out_ask.spoken_for[__carry_out_node] | default('') }}"
