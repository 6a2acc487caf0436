# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    __dsm_playbook: replace_node
    dsm_if_outdated: refuse

- name: Gather the state of all nodes
  ansible.builtin.import_playbook: private/observe.yml
  vars: {__dsm_nodes_only: true}

- name: Replace a broken node
  hosts: "{{ 'new_node' | kmsops.fortanix_dsm._site }}"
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
