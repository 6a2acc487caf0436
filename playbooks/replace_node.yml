# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    dsm_if_outdated: refuse
    dsm_needed_groups: "{{ [__dsm_nodes_group] }}"
    dsm_needed_variables:
      dsm_address: ["{{ dsm_new_node | default(dsm_broken_node | default('localhost', true), true) }}"]
    dsm_runs_on:
      - "{{ dsm_new_node | default(dsm_broken_node | default('localhost', true), true) }}"

- name: Ask all nodes what they are
  ansible.builtin.import_playbook: observe.yml
  vars: {__dsm_nodes_only: true}

- name: Replace a broken node
  hosts: "{{ dsm_new_node | default(dsm_broken_node | default('localhost', true), true) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Remove the broken node and join the new one
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.replace_node
      vars:
        replace_node_nodes: "{{ __dsm_nodes }}"
