# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Read config.yaml and determine the required changes
  kmsops.fortanix_dsm.backup_config:
    path: "{{ 'dsm_config_path' | kmsops.fortanix_dsm._setting }}"
    backup: "{{ __backup_config_backup }}"
    audit_backup: "{{ (__backup_config_audit_backup | length > 0) | ternary(__backup_config_audit_backup, omit) }}"
    apply: false
    accept: "{{ __backup_config_codes }}"
  check_mode: true
  changed_when: false
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  diff: false
  register: backup_config_look
