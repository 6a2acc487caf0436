# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Runs the preflight checks of the first day's playbooks, and collects their refusals for the report of check_setup.
- name: Check whether the next playbooks would refuse to run
  hosts: "{{ 'setup_groups' | kmsops.fortanix_dsm._site }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [../vars/hosts.yml]
  tasks:
    - name: Select each host's checks, unless a blocking problem has been found
      kmsops.fortanix_dsm.next_checks:
      run_once: true
      register: __dsm_next

    - name: End the play on the hosts that have no checks
      ansible.builtin.meta: end_host
      when: __dsm_next.checks[inventory_hostname] | length == 0

    - name: Run the checks in check mode
      check_mode: true
      block:
        - name: Run the checks on the production nodes and the store
          ansible.builtin.include_tasks: "tasks/check_next_{{ __dsm_check }}.yml"
          loop: "{{ __dsm_next.checks[inventory_hostname] | reject('eq', 'dr_node') | list }}"
          loop_control:
            loop_var: __dsm_check

        - name: End the play on all hosts except the DR nodes
          ansible.builtin.meta: end_host
          when: "'dr_node' not in __dsm_next.checks[inventory_hostname]"

        # Their plans depend on how the store would be set up.
        - name: Run the checks on the DR nodes
          ansible.builtin.import_tasks: tasks/check_next_dr_node.yml
