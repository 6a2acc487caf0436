# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Look for the delivery account
  kmsops.fortanix_dsm.lenient_command:
    argv: [getent, passwd, "{{ __backup_store_drop_user }}"]
    stdin: ''
  changed_when: false
  failed_when: false
  check_mode: false
  register: __backup_store_drop_account

- name: Read the sshd configuration of the delivery account
  ansible.builtin.slurp:
    src: "{{ __backup_store_drop_file }}"
  loop: "{{ __backup_store_drop_files }}"
  loop_control:
    loop_var: __backup_store_drop_file
  failed_when: false
  register: __backup_store_drop_told

- name: Check that the sshd configuration is valid
  kmsops.fortanix_dsm.lenient_command:
    argv: [/usr/sbin/sshd, -t]
    stdin: ''
  changed_when: false
  failed_when: false
  check_mode: false
  register: __backup_store_sshd

- name: Check the directories of the delivery account
  ansible.builtin.stat:
    path: "{{ __backup_store_drop_directory }}"
    get_checksum: false
    get_mime: false
    get_attributes: false
  loop:
    - "{{ __backup_store_drop_path }}"
    - "{{ __backup_store_drop_path }}/incoming"
  loop_control:
    loop_var: __backup_store_drop_directory
  failed_when: false
  register: __backup_store_drop_seen
