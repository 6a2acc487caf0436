# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is an EnableBackupsTasks.
- name: Configure the cluster's backups
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.backup_config
    rolespec_validate: false
  vars:
    __backup_config_backup: "{{ 'dsm_recovery_backup' | kmsops.fortanix_dsm._setting }}"
    __backup_config_audit_backup: "{{ 'dsm_recovery_audit_backup' | kmsops.fortanix_dsm._setting }}"
    __backup_config_accept: "{{ __carry_out_step.accept }}"

- name: Set the same backup destination in config.yaml on the other members
  kmsops.fortanix_dsm.backup_config:
    path: "{{ __carry_out_settings.config_path }}"
    backup: "{{ 'dsm_recovery_backup' | kmsops.fortanix_dsm._setting }}"
    audit_backup: "{{ 'dsm_recovery_audit_backup' | kmsops.fortanix_dsm._setting | default({'state': 'absent'}, true) }}"
    apply: false
    # The previous task has already checked these settings.
    accept: [AUDIT_AMONG_BACKUPS, AUDIT_LOG_LOST, CRON_TIME_ZONE]
  delegate_to: "{{ __carry_out_node }}"
  loop: "{{ __carry_out_step.others }}"
  loop_control:
    loop_var: __carry_out_node
  register: __carry_out_others
  # On spare nodes, this file may be missing or empty.
  failed_when:
    - __carry_out_others is failed
    - __carry_out_others.error_code | default('') not in ['CONFIG_MISSING', 'CONFIG_EMPTIED']
  ignore_unreachable: true
  any_errors_fatal: false

- name: Store the first backup, or report a possible cause of the failure
  when: __carry_out_step.ships_first_backup
  block:
    - name: Take, ship and verify the cluster's first backup
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_ship
        rolespec_validate: false
      vars:
        backup_ship_members: ["{{ inventory_hostname }}"]
        backup_ship_store: "{{ __carry_out_settings.store }}"
        backup_ship_sources: "{{ 'dsm_recovery_sources' | kmsops.fortanix_dsm._setting }}"
        __backup_ship_cluster_id: "{{ carry_out_plan.log.cluster_id }}"
        __backup_ship_now: true
        __backup_ship_api_key: "{{ 'dsm_api_key' | kmsops.fortanix_dsm._setting if __carry_out_step.writes_canary else '' }}"
        __backup_ship_around: "{{ carry_out_plan.around }}"

    - name: Remember that the first backup is stored
      ansible.builtin.set_fact:
        __carry_out_has_first_backup: true
  # Unlike rescue, this keeps the failure and its reasons.
  always:
    - name: Check whether the node's scp may have been refused
      ansible.builtin.include_tasks: explain_missing_backup.yml
      when:
        - not __carry_out_has_first_backup
        - ('dsm_recovery_backup' | kmsops.fortanix_dsm._setting).scp is defined
