# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Timer job of a store (role backup_store). On a controller that can reach the members, use ship_backups.
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars: {__dsm_playbook: pull_backups}

- name: Pull new backups without querying the members
  hosts: "{{ 'dsm_store_group' | kmsops.fortanix_dsm._setting }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Pull, store and verify new backups
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_ship
        tasks_from: alone.yml
      vars:
        backup_ship_sources: "{{ dsm_pull_sources }}"
