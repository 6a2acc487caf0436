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
  tasks:
    - name: Set up the second store and its access to the first
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_store
      vars:
        backup_store_second: true

    - name: Pull missing backups and repair damaged copies
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_replicate
