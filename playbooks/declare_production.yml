# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Corrects the event log, for example after the vendor rebuilt a cluster. Changes no cluster.
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars: {__dsm_playbook: declare_production}

- name: Gather the state of all nodes
  ansible.builtin.import_playbook: private/observe.yml
  vars: {__dsm_nodes_only: true}

- name: Record that the cluster in the inventory is production
  hosts: "{{ __dsm_store or 'localhost' }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Record the cluster, its nodes and the confirming operator
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.carry_out
        rolespec_validate: false
      vars:
        carry_out_goal: {goal: declare, host: '', hosts: "{{ __dsm_nodes }}"}
        carry_out_preflight:
          checks:
            - refuse: "{{ 'dsm_attested_by' | kmsops.fortanix_dsm._setting | string | length == 0 }}"
              code: NOT_ATTESTED
              message: correcting the event log requires the name of the operator who confirms the correction
              ways: [{text: to confirm it in your name, command: {playbook: THIS_RUN, variables: {dsm_attested_by: YOUR-NAME}}}]

    - name: Show the result
      kmsops.fortanix_dsm.show:
        result: "DECLARED. Production is now the cluster on {{ carry_out_plan.members | join(', ') }}."
      no_log: false
      when: carry_out_plan.reached

- name: Check that the run has reached its goal
  ansible.builtin.import_playbook: private/check_goal.yml
