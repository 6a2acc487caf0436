# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Delete shipped backups from the delivery hosts
  # The caller's keywords must not cancel a refusal.
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Check how the role is called
      kmsops.fortanix_dsm.role_check:
        role: source_clean
      no_log: false
      register: __dsm_call

    - name: Check the inventory, unless a playbook of the collection has done so
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.site_check
        rolespec_validate: false
      vars:
        site_check_role: source_clean
      when: "'source_clean' | kmsops.fortanix_dsm._is_called_directly"

    - name: Stop if a mistake in the settings would delete too many backups
      kmsops.fortanix_dsm.refuse:
        reasons: "{{ query('ansible.builtin.varnames', '^(?!__)') | kmsops.fortanix_dsm._check_retention_variables }}"
      no_log: false

    - name: Stop if a retention setting cannot be read
      kmsops.fortanix_dsm.refuse:
        reasons: >-
          {{ 'source_cleaning' | kmsops.fortanix_dsm._list_settings_stopping_deletion | kmsops.fortanix_dsm._check_settings }}
      no_log: false

    - name: Run the preflight checks
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.preflight
        rolespec_validate: false
      vars:
        preflight_checks: "{{ __source_clean_checks }}"

    - name: List the backups in the store
      kmsops.fortanix_dsm.backup_info:
        store: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(source_clean_store) }}"
        cluster_id: "{{ __source_clean_cluster_id | default(omit, true) }}"
        deliveries: []
      delegate_to: "{{ source_clean_store }}"
      register: __source_clean_held

    - name: Find backups to delete on the delivery hosts
      kmsops.fortanix_dsm.source_clean:
        backups: "{{ __source_clean_held.packed }}"
        host: "{{ __source_clean_place.host }}"
        root: "{{ __source_clean_place.root }}"
        older_than: "{{ 'dsm_source_clean_older_than' | kmsops.fortanix_dsm._setting }}"
        keep: "{{ __source_clean_keep }}"
      delegate_to: "{{ __source_clean_place.name }}"
      loop: "{{ (source_clean_sources | kmsops.fortanix_dsm._build_cleanup_summary(source_clean_store)).places }}"
      loop_control:
        loop_var: __source_clean_place
        label: "{{ __source_clean_place.name }}:{{ __source_clean_place.root }}"
      register: __source_clean_selected

    - name: Start the lists of outcomes
      ansible.builtin.set_fact:
        __source_clean_planned: "{{ __source_clean_selected.results | kmsops.fortanix_dsm._select_cleanup_outcomes }}"
        __source_clean_done: []

    - name: Check that the deliveries match their backups
      ansible.builtin.include_tasks:
        file: clean_batch.yml
        apply:
          check_mode: true
          diff: "{{ __dsm_call.is_preview }}"
      loop: "{{ __source_clean_planning.batches }}"
      loop_control:
        loop_var: __source_clean_batch
      vars:
        __source_clean_previews: true
        __source_clean_outcomes: __source_clean_planned

    - name: Show the plan
      kmsops.fortanix_dsm.show:
        plan: "{{ __source_clean_plan }}"
      no_log: false

    - name: Carry out the plan
      when:
        - not __dsm_call.is_preview
        - __source_clean_going | length > 0
      block:
        - name: Verify the stored copies of the backups to delete
          ansible.builtin.include_role:
            name: kmsops.fortanix_dsm.backup_verify
          vars:
            backup_verify_store: "{{ source_clean_store }}"
            backup_verify_ids: "{{ __source_clean_going }}"
            __backup_verify_purpose: deletion
            backup_verify_newest: false
            backup_verify_report_only: false

        - name: Fail if a stored copy was not fully verified
          kmsops.fortanix_dsm.refuse:
            reasons:
              - code: NOT_PROVED
                message: >-
                  {{ __source_clean_unproved | join(', ') }} could not be fully verified on {{ source_clean_store }}. Nothing was deleted.
                remedy: check the verification results above, and do not set backup_verify role variables on the command line
          no_log: false
          when: __source_clean_unproved | length > 0

        - name: Delete the verified backups
          ansible.builtin.include_tasks: clean_batch.yml
          loop: "{{ __source_clean_planning.batches | map('intersect', __source_clean_proved) | select | list }}"
          loop_control:
            loop_var: __source_clean_batch
          vars:
            __source_clean_previews: false
            __source_clean_outcomes: __source_clean_done

    - name: Show the result
      kmsops.fortanix_dsm.show:
        result: >-
          {{ 'Deleted these backups from the delivery hosts: ' ~ __source_clean_went | join(', ') if __source_clean_went
             else 'No backups were deleted from the delivery hosts.' }}
        note: "{{ __source_clean_planning.stays + __source_clean_outcome.stays }}"
      no_log: false
      when: not __dsm_call.is_preview

    - name: Return the deleted backups
      ansible.builtin.set_fact:
        source_clean_removed: "{{ __source_clean_went }}"
