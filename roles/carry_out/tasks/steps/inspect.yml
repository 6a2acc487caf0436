# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Wait until DSM has started
  kmsops.fortanix_dsm.cluster_wait_for:
    condition: started
    timeout: "{{ carry_out_prove_timeout }}"
  delegate_to: "{{ __carry_out_step.host }}"
  when: __carry_out_step.what | length > 0
  # The report says what was seen instead.
  failed_when: false
  register: __carry_out_started

- name: Read what the host has
  kmsops.fortanix_dsm.appliance_info:
    config_path: "{{ __carry_out_config_path }}"
  delegate_to: "{{ __carry_out_step.host }}"
  register: __carry_out_read

- name: Keep the answers for the report
  ansible.builtin.set_fact:
    __carry_out_inspected: >-
      {{ __carry_out_inspected | default([]) + [{'answers': __carry_out_read.answers, 'waited': __carry_out_started.elapsed | default(none)}] }}
