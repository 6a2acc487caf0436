# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Run this first once the old site has power again. It does not modify any cluster.
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    __dsm_playbook: save_former_production
    dsm_if_outdated: follow

- name: Gather the state of all nodes
  ansible.builtin.import_playbook: private/observe.yml
  vars: {__dsm_nodes_only: true}

- name: Save the client writes made to the former production cluster after its last backup
  hosts: "{{ __dsm_store or 'localhost' }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Ship the former production cluster's delivered backups
      ansible.builtin.import_tasks: private/tasks/ship_former_backups.yml

    - name: Take, ship and pin a final backup
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.carry_out
        rolespec_validate: false
      vars:
        carry_out_goal: {goal: save_former, host: ''}

    - name: Show the result
      kmsops.fortanix_dsm.show:
        result: "{{ carry_out_plan.answer }}"
      no_log: false
      when: carry_out_plan.answer | length > 0

- name: Check that the run has reached its goal
  ansible.builtin.import_playbook: private/check_goal.yml
