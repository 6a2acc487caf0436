# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    __dsm_playbook: clean_sources
    dsm_if_outdated: refuse

- name: Delete shipped backups from the delivery hosts
  hosts: "{{ 'dsm_store_group' | kmsops.fortanix_dsm._setting }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Verify the stored copies and delete the originals
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.source_clean
