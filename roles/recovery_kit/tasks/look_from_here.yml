# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Read the SSH host keys
  kmsops.fortanix_dsm.lenient_command:
    argv: "{{ __recovery_kit_key_command }}"
    stdin: ''
  delegate_to: "{{ __recovery_kit_host }}"
  loop: "{{ __recovery_kit_used_as.values() | flatten | unique | select('in', groups.all) | list }}"
  loop_control:
    loop_var: __recovery_kit_host
  check_mode: false
  changed_when: false
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  register: __recovery_kit_keys_read

- name: Save each host's keys
  ansible.builtin.set_fact:
    __recovery_kit_host_keys: {stdout_lines: "{{ __recovery_kit_read.stdout_lines }}"}
  delegate_to: "{{ __recovery_kit_read.__recovery_kit_host }}"
  delegate_facts: true
  loop: "{{ __recovery_kit_keys_read.results | selectattr('stdout_lines', 'defined') | list }}"
  loop_control:
    loop_var: __recovery_kit_read
    label: "{{ __recovery_kit_read.__recovery_kit_host }}"
