# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Fail if no healthy member can take the backup
  kmsops.fortanix_dsm.refuse:
    reasons:
      - code: NO_HEALTHY_MEMBER
        message: >-
          no healthy cluster member is responding, so no backup can be started
        ways: [{text: check the cluster, command: {playbook: cluster_status}}]
  no_log: false
  when: witnesses_member | length == 0

# Files that are delivered after this list was made belong to the new backup. Without the list, no backup counts as new.
- name: List the existing backups on the delivery hosts
  kmsops.fortanix_dsm.backup_ship:
    store: "{{ __backup_ship_store_path }}"
    cluster: "{{ __backup_ship_whose.cluster }}"
    sources: "{{ __backup_ship_from.options }}"
    quiet: 0
    patience: 0
    if_locked: look
    extend_exclude: "{{ __backup_ship_exclude }}"
    accept: "{{ __backup_ship_accept }}"
  delegate_to: "{{ backup_ship_store }}"
  check_mode: true
  changed_when: false
  failed_when: false
  diff: false
  vars:
    ansible_python_interpreter: "{{ 'dsm_store_python' | kmsops.fortanix_dsm._setting(backup_ship_store) }}"
  register: __backup_ship_look

- name: Write a new canary value
  kmsops.fortanix_dsm.canary:
    endpoint:
      address: "{{ witnesses_address }}"
      host: "{{ ('dsm_service_name' | kmsops.fortanix_dsm._setting | length > 0) | ternary('dsm_service_name' | kmsops.fortanix_dsm._setting, omit) }}"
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
    run_id: "{{ (__backup_ship_run_id | length > 0) | ternary(__backup_ship_run_id, omit) }}"
    argv: "{{ 'dsm_backup_now_argv' | kmsops.fortanix_dsm._setting }}"
    scheduled: "{{ 'dsm_backup_scheduled' | kmsops.fortanix_dsm._setting }}"
    accept: "{{ __backup_ship_accept }}"
  delegate_to: "{{ witnesses_member }}"
  register: __backup_ship_started
  vars:
    __dsm_node_options: true

- name: Record the snapshot's start time and the cluster members
  kmsops.fortanix_dsm.ledger:
    store: "{{ __backup_ship_store_path }}"
    fingerprint: "{{ __backup_ship_whose.cluster.fingerprint }}"
    state: appended
    brief: true
    kind: backup_started
    subject: "{{ witnesses_member }}"
    data:
      snapshot_started: "{{ __backup_ship_started.snapshot_started }}"
      members: "{{ __backup_ship_started.members }}"
      canary: "{{ __backup_ship_canary.sequence | default(0) }}"
    run_id: "{{ __backup_ship_run_id }}"
  delegate_to: "{{ backup_ship_store }}"
