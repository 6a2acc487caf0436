# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Queries only the backup store, so it works while production and the DR nodes are down.
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars: {__dsm_playbook: list_backups}

- name: List the stored backups
  hosts: "{{ 'dsm_store_group' | kmsops.fortanix_dsm._setting }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: List each backup, the DR nodes that can decrypt it and why it is kept
      ansible.builtin.import_role:
        name: kmsops.fortanix_dsm.backup_prune
        tasks_from: list.yml
        rolespec_validate: false
