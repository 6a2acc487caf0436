# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A recovery continues even if its record cannot be written.
- name: Record the start of the next phase
  kmsops.fortanix_dsm.drill:
    store: "{{ __carry_out_settings.store_path }}"
    cluster_id: "{{ carry_out_plan.log.cluster_id }}"
    id: "{{ carry_out_record.open_id }}"
    state: step
    step: "{{ __carry_out_phase }}"
    subject: "{{ __carry_out_phase_subject | default('') }}"
    backup: "{{ carry_out_plan.record.backup_id }}"
    run: "{{ carry_out_plan.record.timed_since | kmsops.fortanix_dsm._measure_run_time | default(omit, true) }}"
  delegate_to: "{{ __carry_out_settings.store_host }}"
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  when: carry_out_record.open_id | length > 0 and carry_out_plan.log.cluster_id is defined
