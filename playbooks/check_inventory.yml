# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Select the hosts
  ansible.builtin.import_playbook: private/select_hosts.yml

# Runs on all hosts, so that --limit cannot skip it, but connects to none.
- name: Check the inventory
  hosts: localhost:all
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  become: false
  tasks:
    - name: Fail if the inventory, limit or tags are invalid for this playbook
      ansible.builtin.import_tasks: private/tasks/check_groups_and_tags.yml

    - name: Set the run ID and prepare SSH host key checking in AWX
      ansible.builtin.import_tasks: private/tasks/begin_awx_job.yml

# The store's event log records which cluster was accepted last, but the inventory may still list the previous cluster.
# dsm_if_outdated specifies what to do then: refuse, follow the event log, or report the mismatch. If it is unset, the store is
# not queried.
- name: Determine which hosts are production
  hosts: "{{ (dsm_if_outdated is defined) | ternary('localhost:all', 'all:!all') }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Show the API status before waiting for unreachable hosts
      ansible.builtin.include_tasks: private/tasks/show_first_answer.yml
      when: __dsm_answers_first | default(false)
      run_once: true

    - name: Compare the store's event log with the inventory
      ansible.builtin.import_role:
        name: kmsops.fortanix_dsm.site_check
        tasks_from: find_production.yml
        rolespec_validate: false
