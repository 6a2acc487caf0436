# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Wait until DSM has started (at most {{ carry_out_prove_timeout | kmsops.fortanix_dsm._duration }})
  kmsops.fortanix_dsm.cluster_wait_for:
    condition: started
    timeout: "{{ carry_out_prove_timeout }}"
    kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting(__carry_out_step.host) }}"
    api_address: "{{ 'dsm_address' | kmsops.fortanix_dsm._setting(__carry_out_step.host) | default(omit, true) }}"
    api_host: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting(__carry_out_step.host) | default(omit, true) }}"
    ca_path: "{{ 'dsm_node_api_ca' | kmsops.fortanix_dsm._setting(__carry_out_step.host) | default(omit, true) }}"
    appliance: "{{ 'dsm_appliance' | kmsops.fortanix_dsm._setting(__carry_out_step.host) }}"
  delegate_to: "{{ __carry_out_step.host }}"
  when: __carry_out_step.cluster | length > 0
  # The report says what was seen instead.
  failed_when: false
  register: __carry_out_started

- name: Read what the host has
  kmsops.fortanix_dsm.appliance_info:
    config_path: "{{ __carry_out_config_path }}"
    kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting(__carry_out_step.host) }}"
    api_address: "{{ 'dsm_address' | kmsops.fortanix_dsm._setting(__carry_out_step.host) | default(omit, true) }}"
    api_host: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting(__carry_out_step.host) | default(omit, true) }}"
    ca_path: "{{ 'dsm_node_api_ca' | kmsops.fortanix_dsm._setting(__carry_out_step.host) | default(omit, true) }}"
    appliance: "{{ 'dsm_appliance' | kmsops.fortanix_dsm._setting(__carry_out_step.host) }}"
  delegate_to: "{{ __carry_out_step.host }}"
  register: __carry_out_read

- name: Keep the answers for the report
  ansible.builtin.set_fact:
    carry_out_inspected: >-
      {{ carry_out_inspected | default([]) + [{
           'answers': __carry_out_read.answers,
           'waited': __carry_out_started.elapsed | default(none),
           'tried_copy': __carry_out_wiped.tried | default(none)}] }}
