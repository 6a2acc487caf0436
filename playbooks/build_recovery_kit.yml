# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    dsm_if_outdated: report
    dsm_needed_groups: "{{ [__dsm_store_group] }}"
    dsm_runs_on: "{{ [__dsm_store_group] }}"

- name: Read the hosts' connection settings
  hosts: "{{ (__dsm_groups_of_kit + __dsm_hosts_of_task_files) | join(':') }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  vars:
    __dsm_groups_of_kit: >-
      {{ 'groups_to_read' | kmsops.fortanix_dsm._choose_target('dsm_second_store_group') }}
    __dsm_hosts_of_task_files: >-
      {{ hostvars | default({}) | kmsops.fortanix_dsm._list_delegate_hosts(groups, __dsm_groups_of_kit, ansible_inventory_sources | default([], true)) }}
  tasks:
    - name: Read the SSH host keys
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.recovery_kit
        tasks_from: look.yml

- name: Build the recovery kit and save it in the backup store
  hosts: "{{ groups[__dsm_store_group] | default([__dsm_store_group], true) | first }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Build the recovery kit
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.recovery_kit
