# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Read the state of each node
  kmsops.fortanix_dsm.cluster_info:
    timeout: 10
    config_path: "{{ __carry_out_config_path_of_node }}"
    secrets_path: "{{ __carry_out_secrets_path_of_node }}"
    version_argv: "{{ __carry_out_version_argv_of_node | default(omit, true) }}"
    kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting(__carry_out_node) }}"
    api_address: "{{ 'dsm_address' | kmsops.fortanix_dsm._setting(__carry_out_node) | default(omit, true) }}"
    api_host: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting(__carry_out_node) | default(omit, true) }}"
    ca_path: "{{ 'dsm_node_api_ca' | kmsops.fortanix_dsm._setting(__carry_out_node) | default(omit, true) }}"
    appliance: "{{ 'dsm_appliance' | kmsops.fortanix_dsm._setting(__carry_out_node) }}"
  delegate_to: "{{ __carry_out_node }}"
  loop: "{{ __carry_out_ask.hosts }}"
  loop_control:
    loop_var: __carry_out_node
  ignore_unreachable: true
  any_errors_fatal: false
  failed_when: false
  vars:
    ansible_ssh_timeout: 5
    __dsm_skip_if_silent: true
    __dsm_begins_observation: true
    __dsm_reuse_seconds: "{{ __carry_out_ask.reuse | default(0) }}"
    __dsm_spoken_for_by: "{{ __carry_out_ask.spoken_for[__carry_out_node] | default('') }}"
