# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Wait until DSM has started (at most {{ carry_out_prove_timeout | kmsops.fortanix_dsm._format_duration_setting }})
  kmsops.fortanix_dsm.cluster_wait_for:
    condition: started
    timeout: "{{ carry_out_prove_timeout }}"
  delegate_to: "{{ __carry_out_step.host }}"
  when: __carry_out_step.cluster | length > 0
  # The report describes what was observed instead.
  failed_when: false
  register: __carry_out_started
  vars: {__dsm_node_options: true}

- name: Inspect the appliance
  kmsops.fortanix_dsm.appliance_info:
    config_path: "{{ __carry_out_config_path }}"
  delegate_to: "{{ __carry_out_step.host }}"
  register: __carry_out_read
  vars: {__dsm_node_options: true}

- name: Save the results for the report
  ansible.builtin.set_fact:
    carry_out_inspected: >-
      {{ carry_out_inspected | default([]) + [{
           'answers': __carry_out_read.answers,
           'waited': __carry_out_started.elapsed | default(none),
           'tried_copy': __carry_out_wiped.tried | default(none)}] }}
