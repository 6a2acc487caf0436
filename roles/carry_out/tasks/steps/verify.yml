# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is a VerifyTasks.
- name: Record the phase
  ansible.builtin.import_tasks: ../record/record_phase.yml
  vars:
    __carry_out_phase: verify

- name: Verify every byte of the backup in the store
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.backup_verify
  vars:
    backup_verify_store: "{{ __carry_out_settings.store }}"
    __backup_verify_cluster_id: "{{ carry_out_plan.log.cluster_id }}"
    backup_verify_ids: "{{ __carry_out_step.backup_ids }}"
    __backup_verify_purpose: restore
    # The next plan skips a damaged backup.
    backup_verify_report_only: true
