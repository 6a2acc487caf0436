# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Follow docs/molecule.md
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Run the commands of docs/molecule.md
      ansible.builtin.command:
        argv: ["{{ lookup('env', 'MOLECULE_SCENARIO_DIRECTORY') }}/type"]
      changed_when: true
      register: typed

    - name: Show what has happened
      ansible.builtin.debug:
        msg: "{{ typed.stdout_lines }}"
