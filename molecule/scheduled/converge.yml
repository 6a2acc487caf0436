# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Schedule the jobs, and leave the site alone
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Play each part of the story
      ansible.builtin.command:
        argv:
          - "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}/molecule/scheduled/play"
          - "{{ item }}"
          - "{{ lookup('env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/scheduled"
      loop: [set-up, refusals, schedule, good-job, heartbeat, failed-job]
      loop_control:
        break_when: played is failed
      register: played
      changed_when: true
