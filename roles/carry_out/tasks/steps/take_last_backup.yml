# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Keep a last backup of the cluster
  vars:
    __dsm_step_may_fail: true
    __carry_out_its_sources: "{{ __carry_out_step.of_recovery | ternary('dsm_recovery_sources', 'dsm_former_sources') | kmsops.fortanix_dsm._setting }}"
  block:
    - name: Give the restored cluster its own backup destination
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_config
      vars:
        __backup_config_backup: "{{ __carry_out_recovery_backup }}"
        __backup_config_audit_backup: "{{ 'dsm_recovery_audit_backup' | kmsops.fortanix_dsm._setting }}"
      when: __carry_out_step.needs_destination

    - name: Take, ship and verify a backup of the cluster
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_ship
      vars:
        backup_ship_members: "{{ __carry_out_step.others }}"
        backup_ship_store: "{{ __carry_out_store }}"
        backup_ship_sources: "{{ __carry_out_its_sources | default(__carry_out_sources, true) }}"
        __backup_ship_cluster_id: "{{ carry_out_plan.log.cluster_id }}"
        __backup_ship_now: true
        backup_ship_wait: "{{ carry_out_backup_wait }}"
        __backup_ship_api_key: ''
        __backup_ship_before_failover: "{{ __carry_out_traits.is_failover }}"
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
        store: "{{ __carry_out_store_path }}"
        cluster_id: "{{ carry_out_plan.log.cluster_id }}"
        id: "{{ __dsm_requested_backup }}"
        who: "{{ 'dsm_attested_by' | kmsops.fortanix_dsm._setting | default('kmsops.fortanix_dsm', true) }}"
        why: "{{ __carry_out_step.why }}"
      delegate_to: "{{ __carry_out_store_host }}"

    - name: Show which backup holds the restored cluster's writes
      kmsops.fortanix_dsm.show:
        note: "The store keeps {{ __dsm_requested_backup }} as the restored cluster's final backup. To retrieve keys from it, see docs/reference/moves.md."
        is_lasting: true
      no_log: false
      when: __carry_out_step.of_recovery
  rescue:
    # The next plan decides whether the run may continue without the backup.
    - name: Show why the cluster has no last backup
      kmsops.fortanix_dsm.show:
        warning: "{{ [__carry_out_heading] + ([] if __carry_out_is_reported else __carry_out_failure.reasons + __carry_out_failure.ways | default([])) }}"
      no_log: false
      vars:
        __carry_out_is_reported: "{{ __dsm_former_shipping_failure | default({}) == __carry_out_failure }}"
        __carry_out_heading: >-
          NO LAST BACKUP: the backup of the {{ __carry_out_step.of_recovery | ternary('restored', 'former production') }} cluster
          {{ __carry_out_is_reported | ternary('could not be shipped from the delivery host either', 'failed') }}.

# If the cluster is still isolated, later failovers do not need confirmation for that backup.
- name: Check whether the restored cluster is still isolated
  kmsops.fortanix_dsm.health_info:
    endpoints: "{{ __carry_out_step.production }}"
    timeout: 3
  delegate_to: "{{ __carry_out_member }}"
  loop: "{{ __carry_out_step.others }}"
  loop_control:
    loop_var: __carry_out_member
  when: __carry_out_step.production | length > 0
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  vars:
    __dsm_node_options: true
    __dsm_probes_isolation: true
