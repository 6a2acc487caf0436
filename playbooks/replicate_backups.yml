# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    dsm_needed_groups: "{{ [__dsm_store_group, __dsm_second_store_group] }}"
    dsm_runs_on: "{{ [__dsm_second_store_group] }}"

- name: Replicate backups to a second store
  hosts: "{{ __dsm_second_store_group }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  vars:
    __dsm_first_store: "{{ groups[__dsm_store_group] | first }}"
    __dsm_repair: "{{ 'dsm_replicate_state' | kmsops.fortanix_dsm._setting == 'repaired' }}"
    __dsm_first:
      name: "{{ __dsm_first_store }}"
      address: >-
        {{ 'dsm_address' | kmsops.fortanix_dsm._setting(__dsm_first_store)
           | default(hostvars[__dsm_first_store].ansible_host | default(__dsm_first_store), true) }}
      user: root
      path: "{{ hostvars[__dsm_first_store] | kmsops.fortanix_dsm._setting_in('dsm_store_path') }}"
  tasks:
    - name: Set up the second store and its access to the first
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_store
      vars:
        backup_store_sources: ["{{ 'dsm_other_store' | kmsops.fortanix_dsm._setting | default(__dsm_first, true) }}"]
        __backup_store_known_hosts: /etc/kmsops/other_known_hosts
        backup_store_second: true
        __backup_store_timers: "{{ __dsm_repair | ternary([], 'dsm_second_store_timers' | kmsops.fortanix_dsm._setting) }}"
        backup_store_leave_timers: "{{ __dsm_repair }}"
        __backup_store_drop_user: ''

    - name: Pull missing backups and repair damaged copies
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_replicate
      vars:
        backup_replicate_other: "{{ 'dsm_other_store' | kmsops.fortanix_dsm._setting | default(__dsm_first, true) }}"
