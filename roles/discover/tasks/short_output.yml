# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Write ansible.cfg into the working directory
  delegate_to: localhost
  become: false
  vars: {ansible_become: false}
  run_once: true
  block:
    - name: Check that a new ansible.cfg would take effect, and hide no other
      kmsops.fortanix_dsm.output_plan:
        directory: "{{ __discover_written.directory }}"
      register: __discover_format

    - name: Write ansible.cfg
      ansible.builtin.copy:
        content: |
          {{ lookup('ansible.builtin.file', role_path ~ '/files/ansible.cfg') }}
          # At least the number of hosts, so that those that do not respond are waited for together.
          forks = {{ __discover_written.forks }}
        dest: "{{ __discover_format.path }}"
        mode: '0644'
        force: false
      when: __discover_format.path | length > 0
      register: __discover_ansible_cfg

- name: Explain how to show steps instead of tasks
  kmsops.fortanix_dsm.show:
    note: "{{ (__discover_ansible_cfg is changed) | ternary(__discover_format.if_written, __discover_format.otherwise) }}"
  no_log: false
  run_once: true
