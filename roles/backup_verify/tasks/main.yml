# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Verify the integrity of stored backups
  # The caller's keywords must not cancel a refusal.
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Check how the role is called
      kmsops.fortanix_dsm.role_check:
        role: backup_verify
      no_log: false
      register: __dsm_call

    - name: Check the inventory, unless a playbook of the collection has done so
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.site_check
        rolespec_validate: false
      vars:
        site_check_role: backup_verify
      when: "'backup_verify' | kmsops.fortanix_dsm._is_called_directly"

    - name: Select the checks
      kmsops.fortanix_dsm.verification_plan:
        store: "{{ backup_verify_store }}"
        cluster_id: "{{ __backup_verify_cluster_id | default(omit) }}"
        purpose: "{{ __backup_verify_purpose | default('routine') }}"
      register: __backup_verify_checks

    - name: Verify the stored backups
      kmsops.fortanix_dsm.backup_verify:
        store: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(backup_verify_store) }}"
        cluster_id: "{{ __backup_verify_checks.cluster_id | default(omit) }}"
        ids: "{{ __backup_verify_checks.ids | default(omit) }}"
        newest: "{{ __backup_verify_checks.newest | default(omit) }}"
        slice: "{{ __backup_verify_checks.slice | default(omit) }}"
        max_age: "{{ __backup_verify_checks.max_age | default(omit) }}"
        cron_schedule: "{{ __backup_verify_checks.cron_schedule | default(omit) }}"
        grace: "{{ 'dsm_backup_grace' | kmsops.fortanix_dsm._setting }}"
        max_lag: "{{ __backup_verify_checks.max_lag | default(omit) }}"
        min_ratio: "{{ __backup_verify_checks.min_ratio }}"
        provenance: "{{ __backup_verify_checks.provenance | default(omit) }}"
        require: "{{ __backup_verify_checks.require }}"
        metrics: "{{ 'dsm_store_metrics' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
        report_only: "{{ 'backup_verify_report_only' | kmsops.fortanix_dsm._option }}"
        accept: "{{ __backup_verify_checks.accept }}"
        run_id: "{{ 'dsm_run_id' | kmsops.fortanix_dsm._setting | string }}"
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
  always:
    - name: Show the result and the next step in a user's playbook
      kmsops.fortanix_dsm.role_summary:
      no_log: false
      when: "'backup_verify' | kmsops.fortanix_dsm._is_called_directly"
