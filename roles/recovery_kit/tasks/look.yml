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
  kmsops.fortanix_dsm.host_key_query:
  # For a network device, the command would run on the controller, and read its keys.
  when: ansible_connection | default('ssh') is not search('network_cli|netconf|httpapi|grpc')
