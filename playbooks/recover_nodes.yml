# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    __dsm_playbook: recover_nodes
    dsm_if_outdated: report

- name: Gather the state of all hosts
  ansible.builtin.import_playbook: private/observe.yml

- name: Determine which hosts are cluster members
  ansible.builtin.import_playbook: private/assess_site.yml

- name: Wait until the production nodes have rejoined
  hosts: "{{ ('status' | kmsops.fortanix_dsm._site).members + ['dsm_store_group' | kmsops.fortanix_dsm._setting] }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Wait until all nodes have rejoined and are healthy
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.recover_nodes
      vars:
        recover_nodes_nodes: "{{ ('status' | kmsops.fortanix_dsm._site).members }}"
