# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Fail if no healthy member can take the backup
  ansible.builtin.fail:
    msg: "NO_HEALTHY_MEMBER: no healthy cluster member is responding, so no backup can be started"
  no_log: false
  when: witnesses_member | length == 0

# Files that are delivered after this list was made belong to the new backup. Without the list, no backup counts as new.
- name: List the existing backups on the delivery hosts
  kmsops.fortanix_dsm.backup_ship:
    store: "{{ backup_ship_store_path }}"
    cluster: "{{ __backup_ship_whose.cluster }}"
    sources: "{{ __backup_ship_from.options }}"
    quiet: 0
    patience: 0
    if_locked: look
    extend_exclude: "{{ backup_ship_exclude }}"
    accept: "{{ backup_ship_accept }}"
  delegate_to: "{{ backup_ship_store }}"
  check_mode: true
  changed_when: false
  failed_when: false
  diff: false
  vars:
    ansible_python_interpreter: "{{ backup_ship_store_python }}"
  register: __backup_ship_look

- name: Write a new canary value
  kmsops.fortanix_dsm.canary:
    endpoint:
      address: "{{ witnesses_address }}"
      host: "{{ (backup_ship_service_name | length > 0) | ternary(backup_ship_service_name, omit) }}"
      port: "{{ 'dsm_appliance' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._read_api_port }}"
    ca_path: "{{ backup_ship_api_ca }}"
    api_key: "{{ backup_ship_api_key }}"
    name: "{{ backup_ship_canary }}"
    state: written
  delegate_to: "{{ backup_ship_api_host }}"
  become: "{{ backup_ship_api_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  when: backup_ship_api_key | length > 0
  register: __backup_ship_canary

- name: Run the backup command on the member
  kmsops.fortanix_dsm.backup_run:
    mode: now
    run_id: "{{ (backup_ship_run_id | length > 0) | ternary(backup_ship_run_id, omit) }}"
    argv: "{{ backup_ship_now_argv }}"
    scheduled: "{{ backup_ship_scheduled }}"
    accept: "{{ backup_ship_accept }}"
  delegate_to: "{{ witnesses_member }}"
  register: __backup_ship_started
  vars:
    __dsm_node_options:
      kubeconfig: "{{ backup_ship_kubeconfig }}"

- name: Record the snapshot's start time and the cluster members
  kmsops.fortanix_dsm.ledger:
    store: "{{ backup_ship_store_path }}"
    fingerprint: "{{ __backup_ship_whose.cluster.fingerprint }}"
    state: appended
    brief: true
    kind: backup_started
    subject: "{{ witnesses_member }}"
    data:
      snapshot_started: "{{ __backup_ship_started.snapshot_started }}"
      members: "{{ __backup_ship_started.members }}"
      canary: "{{ __backup_ship_canary.sequence | default(0) }}"
    run_id: "{{ backup_ship_run_id }}"
  delegate_to: "{{ backup_ship_store }}"
