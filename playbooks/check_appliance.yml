# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Without an inventory: ansible-playbook -i fra-dsm1,oor-dsm1, --become kmsops.fortanix_dsm.check_appliance
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars: {__dsm_playbook: check_appliance}

- name: Check the collection's assumptions against the appliances
  hosts: "{{ 'discovery_groups' | kmsops.fortanix_dsm._site | join(':') }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Inspect the host and the backups that DSM has delivered
      ansible.builtin.import_tasks: private/tasks/read_appliance.yml

    - name: Compare the findings with the assumptions
      ansible.builtin.import_tasks: private/tasks/report_appliance_check.yml
