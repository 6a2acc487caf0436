# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
readiness_members: []
readiness_dr_nodes: []
readiness_spare_nodes: []
readiness_former_nodes: []
readiness_store: "{{ inventory_hostname }}"
readiness_store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting }}"
readiness_second_store: ''
readiness_cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting | string }}"
readiness_name: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting }}"
readiness_kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting }}"
readiness_cron_schedule: "{{ 'dsm_backup_schedule' | kmsops.fortanix_dsm._setting }}"
readiness_grace: "{{ 'dsm_backup_grace' | kmsops.fortanix_dsm._setting }}"
readiness_require: "{{ 'dsm_required_parts' | kmsops.fortanix_dsm._setting }}"
readiness_target_data_loss: "{{ 'dsm_target_data_loss' | kmsops.fortanix_dsm._setting | default(0, true) }}"
readiness_target_recovery_time: "{{ 'dsm_target_recovery_time' | kmsops.fortanix_dsm._setting | default(0, true) }}"
readiness_attested: "{{ 'dsm_attested' | kmsops.fortanix_dsm._setting }}"
readiness_rotated_at: "{{ 'dsm_master_key_rotated_at' | kmsops.fortanix_dsm._setting | string }}"
readiness_recovery_kit_days: "{{ 'dsm_recovery_kit_days' | kmsops.fortanix_dsm._setting_or_default }}"
readiness_fail_when: "{{ 'dsm_fail_when' | kmsops.fortanix_dsm._setting }}"
readiness_metrics: "{{ 'dsm_readiness_metrics' | kmsops.fortanix_dsm._setting }}"
readiness_output: "{{ 'dsm_readiness_output' | kmsops.fortanix_dsm._setting }}"
