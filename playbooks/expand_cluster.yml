# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    __dsm_playbook: expand_cluster
    dsm_if_outdated: follow

- name: Gather the state of all nodes
  ansible.builtin.import_playbook: private/observe.yml
  vars: {__dsm_nodes_only: true}

# Spares come first, so that the other DR nodes keep their own copy of the master key as long as possible.
- name: Join spare nodes and other DR nodes to the restored cluster, one at a time
  hosts: "{{ ['dsm_spare_nodes_group', 'dsm_dr_nodes_group'] | map('kmsops.fortanix_dsm._setting') | join(':') }}"
  serial: 1
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    # If a node cannot join, the next one is tried.
    - name: Join the node to the restored cluster
      block:
        - name: Join the node to the restored cluster
          ansible.builtin.include_role:
            name: kmsops.fortanix_dsm.expand_cluster
      rescue:
        - name: Record why the node did not join
          ansible.builtin.set_fact:
            __dsm_expansion_problem: "{{ ansible_failed_result | kmsops.fortanix_dsm._read_step_failure(ansible_failed_task | default({})) }}"

        - name: Leave it to the next play to judge this failure
          kmsops.fortanix_dsm.goal_check:
            remaining: ''
          no_log: false

- name: Check the size of the restored cluster
  hosts: "{{ ['dsm_spare_nodes_group', 'dsm_dr_nodes_group'] | map('kmsops.fortanix_dsm._setting') | join(':') }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Fail if the cluster is too small
      ansible.builtin.import_tasks: private/tasks/check_cluster_size.yml

- name: Check that the run has reached its goal
  ansible.builtin.import_playbook: private/check_goal.yml
