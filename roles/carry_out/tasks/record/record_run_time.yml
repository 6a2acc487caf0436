# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A later run adds its own duration and ends the record.
- name: Record the duration of this recovery run
  kmsops.fortanix_dsm.drill:
    store: "{{ __carry_out_settings.store_path }}"
    cluster_id: "{{ carry_out_plan.log.cluster_id }}"
    id: "{{ carry_out_plan.record.recovery_id }}"
    state: timed
    disaster_at: "{{ carry_out_plan.record.disaster_at }}"
    run: "{{ carry_out_plan.record.timed_since | kmsops.fortanix_dsm._measure_run_time }}"
  delegate_to: "{{ __carry_out_settings.store_host }}"
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  when: carry_out_plan.record.recovery_id | default('') | length > 0
