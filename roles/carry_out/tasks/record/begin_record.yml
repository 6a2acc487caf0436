# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Starts the record of a rehearsal or recovery. The values in carry_out_plan.record are a RunRecord.
- name: Read the checksums of production's configuration
  ansible.builtin.import_tasks: read_configs.yml

- name: Record the start of the rehearsal or recovery
  kmsops.fortanix_dsm.drill:
    store: "{{ __carry_out_settings.store_path }}"
    cluster_id: "{{ carry_out_plan.log.cluster_id }}"
    id: "{{ carry_out_plan.record.start.id }}"
    state: begun
    step: "{{ carry_out_plan.record.start.phase | default(omit, true) }}"
    backup: "{{ carry_out_plan.record.backup_id }}"
    scenario: "{{ carry_out_plan.record.start.scenario }}"
    node: "{{ carry_out_plan.record.start.node }}"
    name: "{{ __carry_out_settings.service_name }}"
    operator: "{{ __carry_out_settings.operator }}"
    job: "{{ __carry_out_settings.awx_job }}"
    version: "{{ carry_out_plan.record.version }}"
    target_data_loss: "{{ carry_out_plan.record.start.target_data_loss }}"
    target_recovery_time: "{{ carry_out_plan.record.start.target_recovery_time | default(omit, true) }}"
    disaster_at: "{{ carry_out_plan.record.disaster_at }}"
    production: "{{ carry_out_plan.record.start.production }}"
    configs: "{{ __carry_out_configs.results }}"
    objects: "{{ carry_out_canary.objects | default(omit, true) }}"
    scope: "{{ carry_out_plan.record.scope }}"
    run: "{{ carry_out_plan.record.timed_since | kmsops.fortanix_dsm._measure_run_time | default(omit, true) }}"
  delegate_to: "{{ __carry_out_settings.store_host }}"
  # A recovery continues even if it cannot be recorded.
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  when: carry_out_plan.log.cluster_id is defined
  register: carry_out_reported

- name: Warn if the run was not recorded
  kmsops.fortanix_dsm.record_check:
    settings: "{{ __carry_out_settings }}"
    reported: "{{ carry_out_reported }}"
  no_log: false
  register: carry_out_record
