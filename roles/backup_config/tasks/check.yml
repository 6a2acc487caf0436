# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Run the preflight checks
  ansible.builtin.import_role:
    name: kmsops.fortanix_dsm.preflight
    rolespec_validate: false
  vars:
    preflight_config_path: "{{ 'dsm_config_path' | kmsops.fortanix_dsm._setting }}"
    preflight_reasons: >-
      {{ {'dsm_backup': __backup_config_backup, 'dsm_audit_backup': __backup_config_audit_backup} | kmsops.fortanix_dsm._check_variable_values }}
    preflight_templates:
      - name: dsm_apply_config_argv
        value: "{{ 'dsm_apply_config_argv' | kmsops.fortanix_dsm._setting }}"
        article: fortanix-data-security-manager-cluster-management-quick-reference
