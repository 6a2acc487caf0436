# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars: {__dsm_playbook: replicate_backups}

- name: Replicate backups to a second store
  hosts: "{{ 'dsm_second_store_group' | kmsops.fortanix_dsm._setting }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Set up the second store and its access to the first
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_store
      vars:
        backup_store_second: true

    - name: Pull missing backups and repair damaged copies
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_replicate
