# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Read the cluster state on the members, until a healthy one responds
  kmsops.fortanix_dsm.member_query:
    one_of: "{{ backup_ship_members }}"
  delegate_to: "{{ __dsm_member }}"
  loop: "{{ [backup_ship_members] | select | flatten(levels=1) }}"
  loop_control:
    loop_var: __dsm_member
  vars:
    ansible_ssh_timeout: "{{ 'peer_query_connect_timeout' | kmsops.fortanix_dsm._seconds(whole=true) | default(5) }}"

- name: Determine the cluster and its sources, and show what will be done
  kmsops.fortanix_dsm.shipment_plan:
    members: "{{ backup_ship_members }}"
    sources: "{{ backup_ship_sources }}"
    cluster_id: "{{ __backup_ship_cluster_id | default(omit) }}"
    backup_now: "{{ __backup_ship_now | default(omit) }}"
    plan: "{{ __backup_ship_plan }}"
    around: "{{ __backup_ship_around | default(omit) }}"
    listed: "{{ __backup_ship_listed | default(omit) }}"
    silent_cluster: "{{ __backup_ship_silent_cluster | default(omit) }}"
    before_failover: "{{ __backup_ship_before_failover | default(false) }}"
    is_alone: "{{ __backup_ship_is_alone | default(false) }}"
    is_repeated: "{{ __backup_ship_is_repeated | default(false) }}"
  delegate_to: "{{ backup_ship_store }}"
  no_log: false
  register: __backup_ship_planned

- name: Prepare the transfer
  ansible.builtin.include_tasks: prepare.yml
  when: __backup_ship_planned.needs_preparation

- name: Compute checksums of new backups on the delivery hosts
  kmsops.fortanix_dsm.source_checksums:
    source: "{{ __backup_ship_source }}"
  delegate_to: "{{ __backup_ship_source.name }}"
  loop: "{{ __backup_ship_planned.hashing_hosts }}"
  loop_control:
    loop_var: __backup_ship_source
    label: "{{ __backup_ship_source.name }}"

- name: Plan the transfer
  kmsops.fortanix_dsm.transfer_plan:
    started: "{{ __backup_ship_started | default(omit) }}"
  register: __backup_ship_transfer

- name: Ship new backups
  block:
    - name: Pull new backups from the delivery hosts
      kmsops.fortanix_dsm.backup_ship:
        store: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(backup_ship_store) }}"
        cluster: "{{ __backup_ship_transfer.cluster }}"
        sources: "{{ __backup_ship_transfer.sources }}"
        skipped_sources: "{{ __backup_ship_transfer.skipped_sources }}"
        sealed_for: "{{ __backup_ship_transfer.sealed_for }}"
        snapshot_started: "{{ __backup_ship_transfer.snapshot_started | default(omit) }}"
        cron_schedule: "{{ __backup_ship_transfer.cron_schedule | default(omit) }}"
        running_clusters: "{{ __backup_ship_transfer.running_clusters | default(omit) }}"
        there_before: "{{ __backup_ship_transfer.there_before | default(omit) }}"
        quiet: "{{ 'dsm_backup_quiet' | kmsops.fortanix_dsm._setting }}"
        complete: "{{ __backup_ship_transfer.complete }}"
        patience: "{{ __backup_ship_transfer.patience }}"
        workers: "{{ backup_ship_workers }}"
        rate_limit: "{{ __backup_ship_transfer.rate_limit | default(omit) }}"
        if_locked: "{{ __backup_ship_transfer.if_locked }}"
        extend_exclude: "{{ __backup_ship_transfer.extend_exclude }}"
        accept: "{{ __backup_ship_transfer.accept }}"
        run_id: "{{ 'dsm_run_id' | kmsops.fortanix_dsm._setting | string }}"
      delegate_to: "{{ backup_ship_store }}"
      vars:
        ansible_python_interpreter: "{{ 'dsm_store_python' | kmsops.fortanix_dsm._setting(backup_ship_store) }}"
      when: __backup_ship_transfer.is_predictable
      register: __backup_ship_result
  rescue:
    - name: Return the delivery hosts that computed no checksums
      ansible.builtin.set_fact:
        backup_ship_unhashed: "{{ __backup_ship_transfer.unhashed }}"

    - name: Report why the transfer failed
      kmsops.fortanix_dsm.transfer_failure:
        transfer: "{{ ansible_failed_result }}"
      no_log: false
  always:
    - name: Determine which backups were stored
      kmsops.fortanix_dsm.transfer_report:
        transfer: "{{ __backup_ship_result }}"
      no_log: false
      register: __backup_ship_report

    - name: Verify the stored backups
      kmsops.fortanix_dsm.backup_verify:
        store: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(backup_ship_store) }}"
        cluster_id: "{{ __backup_ship_report.verification.cluster_id | default(omit) }}"
        ids: "{{ __backup_ship_report.verification.ids }}"
        newest: "{{ __backup_ship_report.verification.newest | default(omit) }}"
        grace: "{{ 'dsm_backup_grace' | kmsops.fortanix_dsm._setting }}"
        min_ratio: "{{ __backup_ship_report.verification.min_ratio }}"
        provenance: "{{ __backup_ship_report.verification.provenance | default(omit) }}"
        require: []
        metrics: "{{ 'dsm_store_metrics' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
        report_only: "{{ __backup_ship_report.verification.report_only }}"
        accept: "{{ __backup_ship_report.verification.accept }}"
        run_id: "{{ 'dsm_run_id' | kmsops.fortanix_dsm._setting | string }}"
      delegate_to: "{{ backup_ship_store }}"
      when: __backup_ship_report.needs_verification
      register: __backup_ship_verified

    - name: Show the result
      kmsops.fortanix_dsm.shipment_result:
        fields: "{{ __backup_ship_report.fields }}"
        verification: "{{ __backup_ship_verified }}"
      no_log: false

- name: Return the shipped backups  # noqa: var-naming[no-role-prefix]
  ansible.builtin.set_fact:
    backup_ship_backups: "{{ __backup_ship_result.backups | default([]) }}"
    backup_ship_unhashed: "{{ __backup_ship_transfer.unhashed }}"
    backup_verify_verdicts: "{{ __backup_ship_verified.verdicts | default(omit) }}"
    __dsm_requested_backup: "{{ __backup_ship_report.requested }}"

- name: Fail or take another backup if the required backup has not arrived
  ansible.builtin.include_tasks: again.yml
  when: __backup_ship_report.is_unfinished
