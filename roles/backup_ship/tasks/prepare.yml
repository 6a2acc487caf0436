# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The labels tell later runs that a store has recorded the cluster, even if this run stores no backup.
- name: Record production and its members in a new store
  kmsops.fortanix_dsm.ledger:
    store: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(backup_ship_store) }}"
    fingerprint: "{{ __backup_ship_planned.fingerprint }}"
    state: appended
    brief: true
    kind: observed_members
    subject: "{{ __backup_ship_planned.first_event.subject }}"
    data: "{{ __backup_ship_planned.first_event.data }}"
    run_id: "{{ 'dsm_run_id' | kmsops.fortanix_dsm._setting | string }}"
  delegate_to: "{{ backup_ship_store }}"
  when: __backup_ship_planned.first_event | length > 0

- name: Label the production nodes with the cluster generation
  kmsops.fortanix_dsm.generation_label:
    generations: "{{ __backup_ship_planned.generations }}"
    guests: "{{ __backup_ship_planned.guests }}"
  delegate_to: "{{ __backup_ship_planned.member | default(inventory_hostname, true) }}"
  when: __backup_ship_planned.needs_labels

- name: Read the clocks of the store and the delivery hosts
  kmsops.fortanix_dsm.clock_reading:
  delegate_to: "{{ __backup_ship_host }}"
  loop: "{{ __backup_ship_planned.clocks }}"
  loop_control:
    loop_var: __backup_ship_host
  vars: {ansible_ssh_timeout: 5}

- name: List the delivery hosts and start a backup
  ansible.builtin.include_tasks: now.yml
  when: __backup_ship_planned.starts_backup

- name: List new backups on the delivery hosts and wait for pending ones
  kmsops.fortanix_dsm.delivery_listing:
    started: "{{ __backup_ship_started | default(omit) }}"
  delegate_to: "{{ backup_ship_store }}"
  no_log: false
  when: __backup_ship_planned.needs_listing
