# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# An interrupted rehearsal could not write its report, so a later run does. Failures here never stop that run.
- name: Find interrupted rehearsals
  kmsops.fortanix_dsm.drill:
    store: "{{ __carry_out_settings.store_path }}"
    cluster_id: "{{ carry_out_plan.log.cluster_id }}"
    id: "{{ carry_out_record.open_id }}"
    state: interrupted
    node: "{{ carry_out_plan.host.node }}"
  delegate_to: "{{ __carry_out_settings.store_host }}"
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  register: __carry_out_interrupted

- name: Write the missing reports
  ansible.builtin.include_tasks: record/write_missing_page.yml
  loop: "{{ __carry_out_interrupted.interrupted | default([]) }}"
  loop_control:
    loop_var: __carry_out_document
    label: "{{ __carry_out_document.id }}"
