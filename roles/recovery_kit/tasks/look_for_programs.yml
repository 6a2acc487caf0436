# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Look for the site's programs on the hosts that run them
  ansible.builtin.command:
    argv: [sh, -c, 'command -v "$1"', sh, "{{ __recovery_kit_program.name }}"]
    stdin: ''
  loop: "{{ (__recovery_kit_site | b64decode | from_json).programs | rejectattr('host', 'eq', 'localhost') | list }}"
  loop_control:
    loop_var: __recovery_kit_program
    label: "{{ __recovery_kit_program.name }}"
  delegate_to: "{{ __recovery_kit_program.host }}"
  become: "{{ __recovery_kit_program.host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  check_mode: false
  changed_when: false
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  register: __recovery_kit_looked
