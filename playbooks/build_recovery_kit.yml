# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    __dsm_playbook: build_recovery_kit
    dsm_if_outdated: report

- name: Read the hosts' connection settings
  hosts: "{{ 'kit_hosts' | kmsops.fortanix_dsm._site | join(':') }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Read the SSH host keys
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.recovery_kit
        tasks_from: look.yml

- name: Build the recovery kit and save it in the backup store
  hosts: "{{ __dsm_store or 'dsm_store_group' | kmsops.fortanix_dsm._setting }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Build the recovery kit
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.recovery_kit
