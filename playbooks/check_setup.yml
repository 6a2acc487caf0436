# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Select the hosts
  ansible.builtin.import_playbook: private/select_hosts.yml
  vars:
    # The report lists mistyped names together with all other problems.
    __dsm_tolerates_typos: true

- name: Begin the job, if this is one in AWX
  hosts: localhost:all
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  become: false
  tasks:
    - name: Set the run ID and prepare SSH host key checking in AWX
      ansible.builtin.import_tasks: private/tasks/begin_awx_job.yml

- name: Check the setup of each host
  hosts: "{{ groups | kmsops.fortanix_dsm._select_groups_to_read(__dsm_nodes_group, __dsm_groups.values() | list) | join(':') }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml, vars/setup.yml]
  vars:
    setup_check_groups: "{{ __dsm_groups }}"
  tasks:
    - name: Check programs, files, permissions and free disk space
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.setup_check

    # The other playbooks' checks require reachable hosts and readable variables.
    - name: Record whether a blocking problem has been found
      ansible.builtin.set_fact:
        __dsm_is_blocked: >-
          {{ (hostvars | kmsops.fortanix_dsm._build_setup_report(groups, __dsm_groups, inventories=ansible_inventory_sources)).reasons | length > 0 }}
      run_once: true

    - name: Check whether the next playbooks would refuse to run
      when: not __dsm_is_blocked
      check_mode: true
      vars:
        __dsm_preflight_tasks: collect.yml
        __dsm_plan_is_not_followed: true
      block:
        - name: Run their preflight checks
          ansible.builtin.include_tasks: private/tasks/check_next_playbooks.yml

        - name: Record that the preflight checks have finished
          ansible.builtin.set_fact:
            __dsm_preflight_ended: true

# Runs even if no host was checked, which Ansible would report as success.
- name: Report all setup problems
  hosts: localhost:all
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml, vars/setup.yml]
  become: false
  vars:
    setup_check_groups: "{{ __dsm_groups }}"
  tasks:
    - name: Evaluate the inventory and the host results
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.setup_check
        tasks_from: report.yml
