# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __dsm_options is only set while role carry_out calls this role. It has the options of the role that people use.
backup_verify_store: "{{ inventory_hostname }}"
backup_verify_store_path: >-
  {{ __dsm_options.dsm_store_path | default(hostvars[backup_verify_store].dsm_store_path, true) | default(dsm_store_path, true)
     | default('/srv/dsm-store', true) }}
backup_verify_cluster_id: "{{ hostvars[backup_verify_store].dsm_cluster_id | default(dsm_cluster_id, true) | default('', true) | string }}"
backup_verify_ids: []
backup_verify_newest: false
backup_verify_slice: "{{ dsm_verify_slice | default('', true) }}"
# Without a schedule three days, see the README. Who names backups asks about those and not about the newest.
backup_verify_max_age: >-
  {{ dsm_backup_max_age
     | default('') | kmsops.fortanix_dsm.dsm_or(
         (backup_verify_cron_schedule | length + backup_verify_ids | length > 0) | ternary(0, 259200)) }}
backup_verify_cron_schedule: "{{ dsm_backup_schedule | default((dsm_backup | default({}, true)).cron_schedule | default('', true), true) }}"
backup_verify_grace: "{{ dsm_backup_grace | default('') | kmsops.fortanix_dsm.dsm_or(3600) }}"
backup_verify_max_lag: "{{ dsm_max_lag | default(0, true) }}"
backup_verify_min_ratio: "{{ dsm_backup_min_ratio | default(0, true) }}"
backup_verify_provenance: "{{ dsm_backup_provenance | default('', true) }}"
backup_verify_require: "{{ dsm_required_parts | default([], true) | kmsops.fortanix_dsm.dsm_items(' ,\n') }}"
backup_verify_metrics: "{{ dsm_store_metrics | default('', true) }}"
backup_verify_report_only: false
backup_verify_accept: "{{ dsm_accept | default([], true) | kmsops.fortanix_dsm.dsm_codes }}"
backup_verify_run_id: "{{ dsm_run_id | default('', true) | string }}"
