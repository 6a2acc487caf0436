# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    __dsm_playbook: prepare_dr_node
    dsm_if_outdated: refuse

- name: Prepare the store
  hosts: "{{ 'dsm_store_group' | kmsops.fortanix_dsm._setting }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Set up the store and its access to the delivery hosts
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_store
      # A back-out must also work while the store is down.
      when: not 'dsm_back_out' | kmsops.fortanix_dsm._setting

- name: Gather the state of all nodes
  ansible.builtin.import_playbook: private/observe.yml
  vars: {__dsm_nodes_only: true}

- name: Prepare the DR nodes, one at a time
  hosts: "{{ 'dr_nodes_to_prepare' | kmsops.fortanix_dsm._site }}"
  serial: 1
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Join the node, take a golden backup, remove and wipe the node
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.dr_node

- name: Check that the run has reached its goal
  ansible.builtin.import_playbook: private/check_goal.yml
