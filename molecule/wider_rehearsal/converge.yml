# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Rehearse all nine steps
  hosts: localhost
  gather_facts: false
  module_defaults:
    ansible.builtin.command:
      chdir: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
  tasks:
    - name: Rehearse with the spare nodes and the team's checks
      ansible.builtin.command: molecule/play kmsops.fortanix_dsm.rehearse -e @molecule/wider_rehearsal/vars/wider.yml
      changed_when: true
      register: rehearsed

    # The story's log is searched for secrets.
    - name: Show the output of the rehearsal
      ansible.builtin.debug:
        var: rehearsed.stdout_lines

    # A rehearsal counts only for the isolation settings with which it ran.
    - name: Report whether production could be recovered now
      ansible.builtin.command: >-
        molecule/play kmsops.fortanix_dsm.report_readiness -e @molecule/wider_rehearsal/vars/wider.yml
        -e dsm_readiness_output=/root/rehearsed.json -e dsm_fail_when=never
      changed_when: true
      register: reported

    - name: Show the output of the report
      ansible.builtin.debug:
        var: reported.stdout_lines
