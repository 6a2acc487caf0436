# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# schedule_jobs runs this playbook in a separate process, with a job's options and environment.
- name: Select the hosts
  ansible.builtin.import_playbook: select_hosts.yml

- name: Send a test heartbeat
  hosts: "{{ 'dsm_store_group' | kmsops.fortanix_dsm._setting }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [../vars/hosts.yml]
  become: false
  run_once: true
  tasks:
    - name: Notify the monitor
      ansible.builtin.import_tasks: tasks/request_heartbeat.yml
