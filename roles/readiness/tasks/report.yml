# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Compare backups, event log and rehearsals with the state of the nodes
  kmsops.fortanix_dsm.report_readiness:
    store: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting }}"
    cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting | string | default(omit, true) }}"
    name: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting }}"
    production: "{{ __readiness_input.production }}"
    silence: "{{ __readiness_input.silence }}"
    standby: "{{ __readiness_input.standby }}"
    watchers: "{{ __readiness_input.watchers }}"
    python_failure: "{{ __readiness_input.python_failure }}"
    second_stores: "{{ __readiness_input.second_stores }}"
    require: "{{ 'dsm_required_parts' | kmsops.fortanix_dsm._setting }}"
    attested: "{{ 'dsm_attested' | kmsops.fortanix_dsm._setting }}"
    rotated_at: "{{ 'dsm_master_key_rotated_at' | kmsops.fortanix_dsm._setting | string }}"
    cron_schedule: "{{ 'dsm_backup_schedule' | kmsops.fortanix_dsm._setting }}"
    grace: "{{ 'dsm_backup_grace' | kmsops.fortanix_dsm._setting }}"
    target_data_loss: >-
      {{ 'dsm_target_data_loss' | kmsops.fortanix_dsm._seconds(whole=true) or inventory_hostname | kmsops.fortanix_dsm._derive_rpo_target }}
    target_recovery_time: "{{ 'dsm_target_recovery_time' | kmsops.fortanix_dsm._seconds(whole=true) | default(omit, true) }}"
    recovery_kit_days: "{{ 'dsm_recovery_kit_days' | kmsops.fortanix_dsm._setting_or_default | string | default(omit, true) }}"
    controller_time: "{{ now().timestamp() }}"
    fail_when: "{{ 'dsm_fail_when' | kmsops.fortanix_dsm._setting }}"
    metrics: "{{ __readiness_input.metrics | default(omit) }}"
    output: "{{ __readiness_input.output | default(omit) }}"
    brief: "{{ __readiness_input.brief }}"
  delegate_to: "{{ __readiness_reporting_store }}"
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  vars:
    __dsm_skip_if_silent: true
    __dsm_just_observed: true
    __dsm_assessed_dr_nodes: "{{ __readiness_input.dr_nodes }}"
  register: readiness_found
