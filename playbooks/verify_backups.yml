# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    __dsm_playbook: verify_backups
    dsm_if_outdated: report

- name: Verify the integrity of stored backups
  hosts: "{{ 'dsm_store_group' | kmsops.fortanix_dsm._setting }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Verify the backups, and show the next step after a failure
      block:
        - name: Verify every byte of the stored backups
          ansible.builtin.include_role:
            name: kmsops.fortanix_dsm.backup_verify
      always:
        - name: Determine the operator's next step
          ansible.builtin.include_role:
            name: kmsops.fortanix_dsm.carry_out
            tasks_from: find_next_step.yml
            rolespec_validate: false
          when: backup_verify_verdicts is not defined
