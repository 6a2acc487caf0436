# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    __dsm_playbook: test_dr_node
    dsm_if_outdated: refuse

- name: Gather the state of all nodes
  ansible.builtin.import_playbook: private/observe.yml
  vars: {__dsm_nodes_only: true}

- name: Run the vendor's commands on the empty DR node
  hosts: "{{ 'dr_node' | kmsops.fortanix_dsm._site }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Test the node and clean up
      vars:
        carry_out_goal:
          goal: test_node
          ended: "{{ __dsm_test_problem is defined }}"
          run: "test-{{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}"
        carry_out_hosts: "{{ __dsm_nodes }}"
        carry_out_preflight: {confirm: true, hosts: "{{ __dsm_dr_nodes }}"}
      block:
        - name: Isolate the node, create and inspect a cluster, then wipe the node
          ansible.builtin.include_role:
            name: kmsops.fortanix_dsm.carry_out
            rolespec_validate: false
      rescue:
        - name: Record why the test failed and wipe the node
          ansible.builtin.import_tasks: private/tasks/clean_up_failed_test.yml

    - name: Report the failure, or compare the findings with the assumptions
      ansible.builtin.import_tasks: private/tasks/report_node_test.yml

- name: Check that the run has reached its goal
  ansible.builtin.import_playbook: private/check_goal.yml
