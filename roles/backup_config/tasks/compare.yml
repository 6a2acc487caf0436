# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Applying one node's file applies all of it, so an outdated file would undo other changes.
- name: Read config.yaml on the production nodes
  kmsops.fortanix_dsm.backup_config:
    path: "{{ 'dsm_config_path' | kmsops.fortanix_dsm._setting(__backup_config_node) }}"
    backup: "{{ __backup_config_backup }}"
    audit_backup: "{{ __backup_config_audit_backup | default(omit, true) }}"
    apply: false
    accept: "{{ __backup_config_codes }}"
  delegate_to: "{{ __backup_config_node }}"
  loop: "{{ __backup_config_nodes }}"
  loop_control:
    loop_var: __backup_config_node
  run_once: true
  check_mode: true
  changed_when: false
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  diff: false
  register: __backup_config_files

- name: Fail if the files cannot be changed
  kmsops.fortanix_dsm.config_comparison:
    hosts: "{{ __backup_config_nodes }}"
    results: "{{ __backup_config_files.results }}"
  no_log: false
  run_once: true
