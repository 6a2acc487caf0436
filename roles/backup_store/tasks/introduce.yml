# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Pin the SSH host keys of the delivery hosts
  ansible.builtin.copy:
    content: "{{ __backup_store_planned.known_hosts }}"
    dest: "{{ __backup_store_found.known_hosts }}"
    owner: root
    group: root
    mode: '0600'

- name: Create the .ssh directory on every delivery host
  ansible.builtin.file:
    path: "~{{ __backup_store_source.user }}/.ssh"
    state: directory
    owner: "{{ __backup_store_source.user }}"
    mode: '0700'
  delegate_to: "{{ __backup_store_source.name }}"
  loop: "{{ __backup_store_planned.delivery_hosts }}"
  loop_control:
    loop_var: __backup_store_source
    label: "{{ __backup_store_source.name }}"

- name: Allow the store to read on every delivery host
  ansible.builtin.lineinfile:
    path: "~{{ __backup_store_source.user }}/.ssh/authorized_keys"
    create: true
    owner: "{{ __backup_store_source.user }}"
    mode: '0600'
    regexp: "{{ __backup_store_found.public_key.split(' ')[1] | regex_escape }}"
    line: "{{ __backup_store_found.key_line }}"
  # DSM's account writes this file, and Ansible would print its other lines with their escape sequences.
  diff: false
  delegate_to: "{{ __backup_store_source.name }}"
  loop: "{{ __backup_store_planned.delivery_hosts }}"
  loop_control:
    loop_var: __backup_store_source
    label: "{{ __backup_store_source.name }}"
