# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__backup_verify_cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting(backup_verify_store) | string }}"
__backup_verify_slice: "{{ 'dsm_verify_slice' | kmsops.fortanix_dsm._setting }}"
# Three days if there is no schedule (see the README). If specific backups are requested, the newest backup's age is not checked.
__backup_verify_max_age: "{{ 'dsm_backup_max_age' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._default_if_blank(__backup_verify_default_age) }}"
__backup_verify_default_age: "{{ 0 if __backup_verify_cron_schedule or __backup_verify_ids else 259200 }}"
__backup_verify_cron_schedule: "{{ 'dsm_backup_schedule' | kmsops.fortanix_dsm._setting }}"
__backup_verify_max_lag: "{{ 'dsm_max_lag' | kmsops.fortanix_dsm._setting }}"
__backup_verify_min_ratio: "{{ 'dsm_backup_min_ratio' | kmsops.fortanix_dsm._setting }}"
__backup_verify_provenance: "{{ 'dsm_backup_provenance' | kmsops.fortanix_dsm._setting }}"
__backup_verify_require: "{{ 'dsm_required_parts' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_item_list(' ,\n') }}"
__backup_verify_accept: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_accepted_codes }}"
__backup_verify_ids: "{{ ['backup_verify_ids' | kmsops.fortanix_dsm._option] | select | flatten(levels=1) }}"
