# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars: {__dsm_playbook: move_production}

- name: Check the destination of the move
  hosts: localhost:all
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Fail if the destination hosts are unknown or excluded
      ansible.builtin.import_tasks: private/tasks/check_move_destination.yml

- name: Gather the state of all nodes
  ansible.builtin.import_playbook: private/observe.yml
  vars: {__dsm_nodes_only: true}

- name: Move production
  hosts: "{{ __dsm_destination.hosts | first | default('localhost') }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Join the new nodes, redirect clients and remove the old nodes
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.carry_out
        rolespec_validate: false
      vars:
        __dsm_moves_to_all_home_nodes: "{{ __dsm_destination.hosts | sort == __dsm_home | difference(__dsm_dead) | sort }}"
        carry_out_timeout: "{{ open_service_timeout }}"
        carry_out_hosts: "{{ __dsm_destination.hosts }}"
        carry_out_goal:
          goal: move
          hosts: "{{ __dsm_destination.hosts }}"
          also_dead: "{{ __dsm_dead }}"
          move:
            target: "{{ __dsm_moves_to_all_home_nodes | bool | ternary('', __dsm_destination.hosts | join(':')) }}"
            home: "{{ inventory_hostname in __dsm_home }}"
            opens: "{{ 'dsm_open_service' | kmsops.fortanix_dsm._setting }}"
            leaving: "{{ 'dsm_confirm' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_item_list(' ,\n') }}"

    # The summary takes the result from the plan itself.
    - name: Show the result
      kmsops.fortanix_dsm.show:
        details: "{{ carry_out_plan.answer }}"
      no_log: false
      when: not __dsm_awaits_approval

- name: Check that the run has reached its goal
  ansible.builtin.import_playbook: private/check_goal.yml
