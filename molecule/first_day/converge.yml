# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Follow docs/first-day.md, and then docs/disaster-runbook.md
  hosts: localhost
  gather_facts: false
  vars:
    type: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}/molecule/first_day/type"
    directory: "{{ lookup('env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/first-day"
  tasks:
    - name: Run the commands of docs/first-day.md
      ansible.builtin.command:
        argv: ["{{ type }}", first-day, "{{ directory }}"]
      changed_when: true

    - name: Corrupt the data between two scheduled backups
      ansible.builtin.command:
        argv: ["{{ type }}", corruption, "{{ directory }}"]
      changed_when: true

    - name: Run the commands of docs/disaster-runbook.md
      ansible.builtin.command:
        argv: ["{{ type }}", runbook, "{{ directory }}"]
      changed_when: true
