# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    __dsm_playbook: label_datacenters
    dsm_if_outdated: refuse

- name: Gather the state of all nodes
  ansible.builtin.import_playbook: private/observe.yml
  vars: {__dsm_nodes_only: true}

# The play runs once. The role delegates all changes to a healthy node.
- name: Label the nodes with their data centres
  hosts: "{{ __dsm_nodes | default(['localhost'], true) | first }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Set the data centre labels of all nodes
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.label_datacenters
