# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: List the existing backups on the delivery hosts
  kmsops.fortanix_dsm.delivery_listing:
    before_backup: true
  delegate_to: "{{ backup_ship_store }}"
  no_log: false

- name: Write a new canary value
  kmsops.fortanix_dsm.canary:
    endpoint:
      address: "{{ __backup_ship_planned.member_address }}"
      host: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
      port: "{{ 'dsm_appliance' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._read_api_port }}"
    ca_path: "{{ 'dsm_api_ca' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true)) }}"
    api_key: "{{ __backup_ship_api_key }}"
    name: "{{ 'dsm_canary_name' | kmsops.fortanix_dsm._setting }}"
    state: written
  delegate_to: "{{ 'dsm_api_host' | kmsops.fortanix_dsm._setting }}"
  become: "{{ 'dsm_api_host' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  when: __backup_ship_api_key | length > 0
  register: __backup_ship_canary

- name: Run the backup command on the member
  kmsops.fortanix_dsm.backup_run:
    mode: now
    run_id: "{{ 'dsm_run_id' | kmsops.fortanix_dsm._setting | string | default(omit, true) }}"
    argv: "{{ 'dsm_backup_now_argv' | kmsops.fortanix_dsm._setting }}"
    scheduled: "{{ 'dsm_backup_scheduled' | kmsops.fortanix_dsm._setting }}"
    accept: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_accepted_codes }}"
  delegate_to: "{{ __backup_ship_planned.member }}"
  register: __backup_ship_started

- name: Record the snapshot's start time and the cluster members
  kmsops.fortanix_dsm.ledger:
    store: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(backup_ship_store) }}"
    fingerprint: "{{ __backup_ship_planned.fingerprint }}"
    state: appended
    brief: true
    kind: backup_started
    subject: "{{ __backup_ship_planned.member }}"
    data:
      snapshot_started: "{{ __backup_ship_started.snapshot_started }}"
      members: "{{ __backup_ship_started.members }}"
      canary: "{{ __backup_ship_canary.sequence | default(0) }}"
    run_id: "{{ 'dsm_run_id' | kmsops.fortanix_dsm._setting | string }}"
  delegate_to: "{{ backup_ship_store }}"
