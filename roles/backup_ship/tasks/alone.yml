# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Used by the timer jobs of the store, which can read from the delivery hosts but cannot reach a cluster member.
- name: Ship backups without querying the members
  # The caller's keywords must not cancel a refusal.
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Check how the role is called
      kmsops.fortanix_dsm.role_check:
        role: backup_ship
        entry_point: alone
      no_log: false
      register: __dsm_call

    - name: Read the store's event log
      kmsops.fortanix_dsm.ledger:
        store: "{{ __backup_ship_store_path }}"
        cluster_id: "{{ (__backup_ship_cluster_id | length > 0) | ternary(__backup_ship_cluster_id, omit) }}"
        state: read
        events: false
        brief: true
      delegate_to: "{{ backup_ship_store }}"
      register: __backup_ship_book

    - name: Refuse to ship without the members while their state is unknown
      kmsops.fortanix_dsm.refuse:
        reasons: "{{ __backup_ship_alone_reasons }}"
        accepted: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting }}"
      no_log: false
      when: __backup_ship_alone_reasons | length > 0

    - name: Ship backups without querying the members
      ansible.builtin.include_tasks:
        file: ship.yml
      vars:
        backup_ship_members: []
        __backup_ship_cluster_id: "{{ __backup_ship_book.cluster_id }}"
