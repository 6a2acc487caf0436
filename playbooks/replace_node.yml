# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    dsm_if_outdated: refuse
    dsm_needed_groups: "{{ [__dsm_nodes_group] }}"
    dsm_needed_variables:
      dsm_address: ["{{ __dsm_new_node }}"]
    dsm_runs_on: ["{{ __dsm_new_node }}"]
    __dsm_decides_hosts: true

- name: Gather the state of all nodes
  ansible.builtin.import_playbook: private/observe.yml
  vars: {__dsm_nodes_only: true}

- name: Replace a broken node
  hosts: "{{ __dsm_new_node }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Remove the broken node and join the new one
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.replace_node

- name: Check that the run has reached its goal
  ansible.builtin.import_playbook: private/check_goal.yml
