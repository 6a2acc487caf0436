# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The play includes all hosts, because a failure on any of them fails the run. Its tasks run once, for the store.
- name: Send the heartbeat
  hosts: "{{ ['dsm_store_group' | kmsops.fortanix_dsm._setting, 'localhost', 'all'] }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [../vars/hosts.yml]
  become: false
  run_once: true
  tasks:
    - name: End the play if the site has no monitor
      ansible.builtin.meta: end_play
      when: query('ansible.builtin.varnames', '^dsm_heartbeat_url$') | length == 0

    - name: Notify the monitor that the readiness check has passed
      ansible.builtin.import_tasks: tasks/request_heartbeat.yml
      when:
        - ansible_play_hosts | length == ansible_play_hosts_all | length
        - readiness_found.report.verdict | default('not_ready') != 'not_ready'
        - not ansible_check_mode
        - lookup('ansible.builtin.env', 'DSM_KIT') | length == 0
