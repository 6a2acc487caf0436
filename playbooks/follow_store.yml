# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Timer job of a second store (role backup_store). Run replicate_backups first, which sets up the store.
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars: {__dsm_playbook: follow_store}

- name: Replicate backups from the other store
  hosts: "{{ 'dsm_store_group' | kmsops.fortanix_dsm._setting }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Pull missing backups and repair damaged copies
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_replicate
      vars:
        backup_replicate_other: "{{ dsm_pull_sources | first }}"
