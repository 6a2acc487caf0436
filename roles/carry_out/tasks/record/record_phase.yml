# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A recovery continues even if its record cannot be written. No remote call is needed if an event has already started the phase.
- name: Record the start of the next phase or the failure of the last
  kmsops.fortanix_dsm.drill:
    store: "{{ __carry_out_store_path }}"
    cluster_id: "{{ carry_out_plan.log.cluster_id }}"
    id: "{{ __carry_out_report }}"
    state: "{{ __carry_out_phase | ternary('step', 'failed') }}"
    step: "{{ __carry_out_phase | default(omit, true) }}"
    problem: "{{ carry_out_problem | default('') | replace('\n', ' ') }}"
    backup: "{{ (carry_out_plan.restores | default({}, true)).backup.id | default(omit, true) }}"
    run: "{{ omit if __carry_out_rehearses else __carry_out_run_time }}"
  delegate_to: "{{ __carry_out_store_host }}"
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  when: __carry_out_report | length > 0 and carry_out_plan.log.cluster_id is defined
