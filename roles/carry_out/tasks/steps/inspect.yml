# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is an InspectTasks.
- name: Wait until DSM has started (at most {{ __carry_out_step.timeout | kmsops.fortanix_dsm._format_duration_setting }})
  kmsops.fortanix_dsm.cluster_wait_for:
    condition: started
    timeout: "{{ __carry_out_step.timeout }}"
  delegate_to: "{{ __carry_out_step.host }}"
  when: __carry_out_step.has_cluster
  # The report describes what was observed instead.
  failed_when: false
  register: __carry_out_started

- name: Inspect the appliance
  kmsops.fortanix_dsm.appliance_info:
    config_path: "{{ __carry_out_settings.config_path }}"
  delegate_to: "{{ __carry_out_step.host }}"
  register: __carry_out_read

- name: Save the results for the report
  ansible.builtin.set_fact:
    carry_out_inspected: >-
      {{ carry_out_inspected + [{
           'answers': __carry_out_read.answers,
           'waited': __carry_out_started.elapsed | default(none),
           'tried_copy': __carry_out_wiped.tried | default(none)}] }}
