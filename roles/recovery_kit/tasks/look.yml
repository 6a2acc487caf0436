# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Saved here, because hostvars does not contain command line options such as --user.
- name: Save the host's connection variables
  ansible.builtin.set_fact:
    __recovery_kit_connection:
      ansible_user: "{{ ansible_user | default('', true) }}"
      ansible_port: "{{ ansible_port | default('', true) }}"
      ansible_ssh_private_key_file: "{{ ansible_ssh_private_key_file | default('', true) }}"

- name: Read the SSH host keys
  kmsops.fortanix_dsm.lenient_command:
    argv: "{{ __recovery_kit_key_command }}"
    stdin: ''
  check_mode: false
  changed_when: false
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  register: __recovery_kit_host_keys
  # For a network device, the command would run on the controller, and read its keys.
  when: ansible_connection | default('ssh') is not search('network_cli|netconf|httpapi|grpc')
