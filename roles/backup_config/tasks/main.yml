# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Run the preflight checks
  ansible.builtin.import_tasks: check.yml

- name: Set the backup sections of config.yaml and apply them
  kmsops.fortanix_dsm.backup_config:
    path: "{{ backup_config_path }}"
    backup: "{{ backup_config_backup }}"
    audit_backup: "{{ (backup_config_audit_backup | length > 0) | ternary(backup_config_audit_backup, omit) }}"
    apply: "{{ backup_config_apply }}"
    apply_argv: "{{ backup_config_apply_argv }}"
    accept: "{{ __backup_config_accept }}"
  register: __backup_config_set
  vars: {__dsm_node_options: true}

- name: Show the result
  kmsops.fortanix_dsm.show:
    result: "The backup settings are {{ (__backup_config_set is changed) | ternary('now', 'already') }} in effect."
  no_log: false
  when: "'backup_config_apply' | kmsops.fortanix_dsm._option and not ansible_check_mode"

- name: Show what would change
  kmsops.fortanix_dsm.show:
    result: "The backup settings {{ (__backup_config_set is changed) | ternary('would be applied', 'are already in effect') }}."
  no_log: false
  when: "'backup_config_apply' | kmsops.fortanix_dsm._option and ansible_check_mode"
