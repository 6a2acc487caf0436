# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __dsm_options is only set while role carry_out calls this role. It has the options of the role that people use.
backup_config_path: "{{ __dsm_options.dsm_config_path | default(dsm_config_path) | default('/etc/dsm/config.yaml', true) }}"
backup_config_backup: "{{ dsm_backup | default({}, true) }}"
backup_config_audit_backup: "{{ dsm_audit_backup | default({}, true) }}"
backup_config_accept: "{{ dsm_accept | default([], true) | kmsops.fortanix_dsm.dsm_codes }}"
backup_config_apply_argv: "{{ __dsm_options.dsm_apply_config_argv | default(dsm_apply_config_argv) | default([], true) }}"
backup_config_apply: true
