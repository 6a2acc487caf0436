# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Without an inventory: ansible-playbook -i fra-dsm1,oor-dsm1, --become kmsops.fortanix_dsm.check_appliance
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    dsm_needed_groups: ["{{ 'groups_to_read' | kmsops.fortanix_dsm._choose_target | first }}"]
    dsm_runs_on: "{{ dsm_needed_groups }}"

- name: Check the collection's assumptions against the appliances
  hosts: "{{ 'groups_to_read' | kmsops.fortanix_dsm._choose_target('dsm_home_nodes_group') | join(':') }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  vars:
    __dsm_answers_name: appliance-answers.json
  tasks:
    - name: Inspect the host and the backups that DSM has delivered
      ansible.builtin.import_tasks: private/tasks/read_appliance.yml

    - name: Compare the findings with the assumptions
      ansible.builtin.import_tasks: private/tasks/report_appliance_check.yml
