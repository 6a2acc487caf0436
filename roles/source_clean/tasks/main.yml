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
      kmsops.fortanix_dsm.retention_check:
        operation: source_cleaning
      no_log: false

    - name: Find the directories to clean
      kmsops.fortanix_dsm.cleaning_plan:
        sources: "{{ source_clean_sources }}"
        store: "{{ source_clean_store }}"
      register: __source_clean_planned

    - name: Run the preflight checks
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.preflight
        rolespec_validate: false
      vars:
        preflight_reasons: "{{ __source_clean_planned.reasons }}"

    - name: List the backups in the store
      kmsops.fortanix_dsm.backup_info:
        store: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(source_clean_store) }}"
        cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting(source_clean_store) | string | default(omit, true) }}"
        deliveries: []
      delegate_to: "{{ source_clean_store }}"
      register: __source_clean_held

    - name: Find backups to delete on the delivery hosts
      kmsops.fortanix_dsm.source_clean:
        backups: "{{ __source_clean_held.packed }}"
        host: "{{ __source_clean_place.host }}"
        root: "{{ __source_clean_place.root }}"
        older_than: "{{ 'dsm_source_clean_older_than' | kmsops.fortanix_dsm._setting }}"
        keep: "{{ 'dsm_source_clean_keep' | kmsops.fortanix_dsm._setting }}"
      delegate_to: "{{ __source_clean_place.name }}"
      # A host that the caller's condition excludes has no places, but Ansible would still evaluate delegate_to.
      loop: "{{ __source_clean_planned.places | default([]) }}"
      loop_control:
        loop_var: __source_clean_place
        label: "{{ __source_clean_place.name }}:{{ __source_clean_place.root }}"
      register: __source_clean_compared

    - name: Record the backups that were found
      kmsops.fortanix_dsm.cleaning_outcome:
        results: "{{ __source_clean_compared.results }}"
      register: __source_clean_outcome

    - name: Check that the deliveries match their backups
      ansible.builtin.include_tasks:
        file: clean_batch.yml
        apply:
          check_mode: true
          diff: "{{ __dsm_call.is_preview }}"
      loop: "{{ __source_clean_outcome.batches }}"
      loop_control:
        loop_var: __source_clean_batch
      vars:
        __source_clean_previews: true

    - name: Show the plan
      kmsops.fortanix_dsm.show:
        plan: "{{ __source_clean_outcome.plan }}"
      no_log: false

    - name: Carry out the plan
      when:
        - not __dsm_call.is_preview
        - __source_clean_outcome.going | length > 0
      block:
        - name: Verify the stored copies of the backups to delete
          ansible.builtin.include_role:
            name: kmsops.fortanix_dsm.backup_verify
          vars:
            backup_verify_store: "{{ source_clean_store }}"
            backup_verify_ids: "{{ __source_clean_outcome.going }}"
            __backup_verify_purpose: deletion
            backup_verify_newest: false
            backup_verify_report_only: false

        - name: Fail if a stored copy was not fully verified
          kmsops.fortanix_dsm.cleaning_proof:
            verdicts: "{{ backup_verify_verdicts }}"
          no_log: false
          register: __source_clean_proved

        - name: Delete the verified backups
          ansible.builtin.include_tasks: clean_batch.yml
          loop: "{{ __source_clean_proved.batches }}"
          loop_control:
            loop_var: __source_clean_batch
          vars:
            __source_clean_previews: false

    - name: Show the result
      kmsops.fortanix_dsm.show:
        result: "{{ __source_clean_outcome.result }}"
        note: "{{ __source_clean_outcome.kept }}"
      no_log: false
      when: not __dsm_call.is_preview

    - name: Return the deleted backups
      ansible.builtin.set_fact:
        source_clean_removed: "{{ __source_clean_outcome.removed }}"
  always:
    - name: Show the result and the next step in a user's playbook
      kmsops.fortanix_dsm.role_summary:
      no_log: false
      when: "'source_clean' | kmsops.fortanix_dsm._is_called_directly"
