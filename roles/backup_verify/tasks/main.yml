# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Verify the stored backups
  kmsops.fortanix_dsm.backup_verify:
    store: "{{ backup_verify_store_path }}"
    cluster_id: "{{ backup_verify_cluster_id | default(omit, true) }}"
    # Unset options are omitted, so that the module can reject combinations that exclude each other.
    ids: "{{ [backup_verify_ids] | select | flatten(levels=1) | default(omit, true) }}"
    newest: "{{ 'backup_verify_newest' | kmsops.fortanix_dsm._option | ternary(true, omit) }}"
    slice: "{{ backup_verify_slice | default(omit, true) }}"
    max_age: "{{ ('backup_verify_max_age' | kmsops.fortanix_dsm._seconds > 0) | ternary(backup_verify_max_age, omit) }}"
    cron_schedule: "{{ backup_verify_cron_schedule | default(omit, true) }}"
    grace: "{{ backup_verify_grace }}"
    max_lag: "{{ ('backup_verify_max_lag' | kmsops.fortanix_dsm._seconds > 0) | ternary(backup_verify_max_lag, omit) }}"
    min_ratio: "{{ backup_verify_min_ratio }}"
    provenance: "{{ backup_verify_provenance | default(omit, true) }}"
    require: "{{ backup_verify_require }}"
    metrics: "{{ backup_verify_metrics | default(omit, true) }}"
    report_only: "{{ backup_verify_report_only }}"
    accept: "{{ backup_verify_accept }}"
    run_id: "{{ backup_verify_run_id }}"
  delegate_to: "{{ backup_verify_store }}"
  register: __backup_verify_result

- name: Show details of every backup
  kmsops.fortanix_dsm.show:
    details: "{{ __backup_verify_result.table }}"
  no_log: false
  vars: {__dsm_details_are_extra: true}

- name: Show the result
  kmsops.fortanix_dsm.show:
    result: "{{ __backup_verify_result.summary if ansible_verbosity else __backup_verify_result.headline }}"
  no_log: false

- name: Return the verification results
  ansible.builtin.set_fact:
    backup_verify_verdicts: "{{ __backup_verify_result.verdicts }}"
