# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is a LastBackupTasks.
- name: Keep a last backup of the cluster
  vars:
    __dsm_step_may_fail: true
  block:
    - name: Give the restored cluster its own backup destination
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_config
        rolespec_validate: false
      vars:
        __backup_config_backup: "{{ 'dsm_recovery_backup' | kmsops.fortanix_dsm._setting }}"
        __backup_config_audit_backup: "{{ 'dsm_recovery_audit_backup' | kmsops.fortanix_dsm._setting }}"
      when: __carry_out_step.needs_destination

    - name: Take, ship and verify a backup of the cluster
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_ship
        rolespec_validate: false
      vars:
        backup_ship_members: "{{ __carry_out_step.members }}"
        backup_ship_store: "{{ __carry_out_settings.store }}"
        backup_ship_sources: "{{ __carry_out_step.sources_variable | kmsops.fortanix_dsm._setting | default(__carry_out_settings.sources, true) }}"
        __backup_ship_cluster_id: "{{ carry_out_plan.log.cluster_id }}"
        __backup_ship_now: true
        backup_ship_wait: "{{ __carry_out_step.wait }}"
        __backup_ship_api_key: ''
        __backup_ship_before_failover: "{{ __carry_out_settings.is_failover }}"
        __backup_ship_around: "{{ carry_out_plan.around }}"

    - name: Fail unless the requested backup was recognised
      kmsops.fortanix_dsm.refuse:
        reasons:
          - code: NO_NEW_BACKUP
            message: none of the delivered backups can be identified as the one that was started
            ways: [{text: rerun the playbook, command: {playbook: THIS_RUN}}]
        is_refusal: false
      no_log: false
      when: __dsm_requested_backup | length == 0

    - name: Pin the backup, so that retention keeps it
      kmsops.fortanix_dsm.backup_pin:
        store: "{{ __carry_out_settings.store_path }}"
        cluster_id: "{{ carry_out_plan.log.cluster_id }}"
        id: "{{ __dsm_requested_backup }}"
        who: "{{ __carry_out_step.pinned_by }}"
        why: "{{ __carry_out_step.pinned_because }}"
      delegate_to: "{{ __carry_out_settings.store_host }}"

    - name: Show which backup holds the restored cluster's writes
      kmsops.fortanix_dsm.show:
        note: "The store keeps {{ __dsm_requested_backup }} as the restored cluster's final backup. To retrieve keys from it, see docs/reference/moves.md."
        is_lasting: true
      no_log: false
      when: __carry_out_step.is_of_recovery
  rescue:
    - name: Show why the cluster has no last backup
      kmsops.fortanix_dsm.step_failure:
        purpose: last backup
        step: "{{ __carry_out_step }}"
      no_log: false

# If the cluster is still isolated, later failovers do not need confirmation for that backup.
- name: Check whether the restored cluster is still isolated
  kmsops.fortanix_dsm.isolation_probe:
    endpoints: "{{ __carry_out_step.production }}"
  delegate_to: "{{ __carry_out_node }}"
  loop: "{{ __carry_out_step.members }}"
  loop_control:
    loop_var: __carry_out_node
  when: __carry_out_step.production | length > 0
