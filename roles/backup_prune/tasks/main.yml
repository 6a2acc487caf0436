# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Delete backups that have expired under the retention policy
  # The caller's keywords must not cancel a refusal.
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Check how the role is called
      kmsops.fortanix_dsm.role_check:
        role: backup_prune
      no_log: false
      register: __dsm_call

    - name: Check the inventory, unless a playbook of the collection has done so
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.site_check
        rolespec_validate: false
      vars:
        site_check_role: backup_prune
      when: "'backup_prune' | kmsops.fortanix_dsm._is_called_directly"

    - name: Stop if a mistake in the settings would delete too many backups
      kmsops.fortanix_dsm.retention_check:
        operation: pruning
      no_log: false
      register: __backup_prune_checked

    - name: Read production's DSM version, which timer jobs cannot record
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.peer_query
        rolespec_validate: false
      when: __backup_prune_checked.lacks_versions
      vars:
        peer_query_members: "{{ 'nodes' | kmsops.fortanix_dsm._site }}"
        peer_query_one_is_enough: true

    - name: Delete backups that have expired under the retention policy
      kmsops.fortanix_dsm.backup_prune:
        store: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(backup_prune_store) }}"
        cluster_id: "{{ __backup_prune_cluster_id | default(omit, true) }}"
        keep: "{{ 'dsm_keep' | kmsops.fortanix_dsm._setting }}"
        max_copies: "{{ ('dsm_max_copies' | kmsops.fortanix_dsm._setting > 0) | ternary('dsm_max_copies' | kmsops.fortanix_dsm._setting, omit) }}"
        max_age: "{{ 'dsm_max_age' | kmsops.fortanix_dsm._seconds | ternary('dsm_max_age' | kmsops.fortanix_dsm._setting, omit) }}"
        keep_within: "{{ 'dsm_keep_within' | kmsops.fortanix_dsm._setting }}"
        keep_history: "{{ 'dsm_keep_history' | kmsops.fortanix_dsm._setting_or_default }}"
        failed_grace: "{{ backup_prune_failed_grace }}"
        fresh_within: "{{ backup_prune_fresh_within }}"
        incoming_grace: "{{ backup_prune_incoming_grace }}"
        headroom: "{{ backup_prune_headroom }}"
        need: "{{ 'backup_prune_for_space' | kmsops.fortanix_dsm._option | ternary(omit, 0) }}"
        require: "{{ __backup_prune_require }}"
        metrics: "{{ 'dsm_store_metrics' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
        rotated_at: "{{ __backup_prune_rotated_at }}"
        if_locked: queue
        hold_large_expiry: true
        production: "{{ peer_query_cluster if __backup_prune_checked.lacks_versions else {} }}"
        accept: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_accepted_codes }}"
        run_id: "{{ 'dsm_run_id' | kmsops.fortanix_dsm._setting | string }}"
      delegate_to: "{{ backup_prune_store }}"
      register: __backup_prune_result

    - name: Show details of every backup
      kmsops.fortanix_dsm.show:
        details: "{{ __backup_prune_result.table }}"
      no_log: false

    - name: Warn about settings that delete many backups
      kmsops.fortanix_dsm.show:
        warning: "{{ __backup_prune_result.cautions }}"
      no_log: false
      when: __backup_prune_result.cautions | length > 0

    - name: Show the result
      kmsops.fortanix_dsm.show:
        result: "{{ __backup_prune_result.summary }}"
      no_log: false

    - name: Return the deleted backups
      ansible.builtin.set_fact:
        backup_prune_removed: "{{ __backup_prune_result.removed }}"
  always:
    - name: Show the result and the next step in a user's playbook
      kmsops.fortanix_dsm.role_summary:
      no_log: false
      when: "'backup_prune' | kmsops.fortanix_dsm._is_called_directly"
