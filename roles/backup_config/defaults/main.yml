# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
backup_config_path: "{{ 'dsm_config_path' | kmsops.fortanix_dsm._setting }}"
backup_config_backup: "{{ 'dsm_backup' | kmsops.fortanix_dsm._setting }}"
backup_config_audit_backup: "{{ 'dsm_audit_backup' | kmsops.fortanix_dsm._setting }}"
backup_config_accept: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_accepted_codes }}"
backup_config_apply_argv: "{{ 'dsm_apply_config_argv' | kmsops.fortanix_dsm._setting }}"
backup_config_apply: true
