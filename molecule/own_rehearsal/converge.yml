# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The saved site may be hours old, and the scenario allows two hours of data loss.
- name: Wait for a scheduled backup of production
  ansible.builtin.import_playbook: ../../lab/rehearsal/scheduled_backup.yml

- name: Ship the scheduled backup
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.ship_backups

- name: Follow docs/options/molecule.md
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Run the commands of docs/options/molecule.md
      ansible.builtin.command:
        argv: ["{{ lookup('env', 'MOLECULE_SCENARIO_DIRECTORY') }}/type"]
      changed_when: true
      register: typed

    - name: Show what has happened
      ansible.builtin.debug:
        msg: "{{ typed.stdout_lines }}"
