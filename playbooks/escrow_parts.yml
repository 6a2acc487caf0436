# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    __dsm_playbook: escrow_parts
    dsm_if_outdated: follow

- name: Store encrypted copies of config.yaml and the Kubernetes secrets
  hosts: "{{ 'dsm_store_group' | kmsops.fortanix_dsm._setting }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Encrypt config.yaml and copy it to the store
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_parts
