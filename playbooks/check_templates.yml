# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars: {__dsm_playbook: check_templates}

- name: Check the commands without running them
  hosts: "{{ ['dsm_nodes_group', 'dsm_dr_nodes_group'] | map('kmsops.fortanix_dsm._setting') | join(':') }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Check programs and placeholders
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.discover
        tasks_from: check_templates.yml
