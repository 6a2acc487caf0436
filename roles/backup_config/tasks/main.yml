# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Configure DSM backups
  # The caller's keywords must not cancel a refusal.
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Check how the role is called
      kmsops.fortanix_dsm.role_check:
        role: backup_config
      no_log: false
      register: __dsm_call

    - name: Check the inventory, unless a playbook of the collection has done so
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.site_check
        rolespec_validate: false
      vars:
        site_check_role: backup_config
      when: "'backup_config' | kmsops.fortanix_dsm._is_called_directly"

    - name: Compare config.yaml on all nodes, unless a playbook of the collection has done so
      ansible.builtin.include_tasks: compare.yml
      when: "'backup_config' | kmsops.fortanix_dsm._is_called_directly"

    - name: Run the preflight checks
      ansible.builtin.import_tasks: check.yml

    - name: Test the delivery login if it is new
      ansible.builtin.include_tasks: try_login.yml
      when: __backup_config_tests_login | bool and not __dsm_call.is_preview

    - name: Set the backup sections of config.yaml and apply them
      kmsops.fortanix_dsm.backup_config:
        path: "{{ 'dsm_config_path' | kmsops.fortanix_dsm._setting }}"
        backup: "{{ __backup_config_backup }}"
        audit_backup: "{{ (__backup_config_audit_backup | length > 0) | ternary(__backup_config_audit_backup, omit) }}"
        apply: "{{ __backup_config_applies }}"
        apply_argv: "{{ 'dsm_apply_config_argv' | kmsops.fortanix_dsm._setting }}"
        accept: "{{ __backup_config_codes }}"
      register: __backup_config_set

    - name: Show the result
      kmsops.fortanix_dsm.show:
        result: "The backup settings are {{ (__backup_config_set is changed) | ternary('now', 'already') }} in effect."
      no_log: false
      when: __backup_config_applies | bool and not __dsm_call.is_preview

    - name: Show what would change
      kmsops.fortanix_dsm.show:
        result: "The backup settings {{ (__backup_config_set is changed) | ternary('would be applied', 'are already in effect') }}."
      no_log: false
      when: __backup_config_applies | bool and __dsm_call.is_preview
  always:
    - name: Show the result and the next step in a user's playbook
      kmsops.fortanix_dsm.role_summary:
      no_log: false
      when: "'backup_config' | kmsops.fortanix_dsm._is_called_directly"
