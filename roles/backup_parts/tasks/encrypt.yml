# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Create the directory for the encrypted config.yaml on the member
  ansible.builtin.file:
    path: "{{ backup_parts_directory }}"
    state: directory
    owner: root
    group: root
    mode: '0700'
  delegate_to: "{{ __backup_parts_planned.member }}"

- name: Copy the recipients' certificates to the member
  ansible.builtin.copy:
    content: "{{ __backup_parts_certificate.text }}"
    dest: "{{ __backup_parts_certificate.path }}"
    owner: root
    group: root
    mode: '0600'
  delegate_to: "{{ __backup_parts_planned.member }}"
  loop: "{{ __backup_parts_planned.certificates }}"
  loop_control:
    loop_var: __backup_parts_certificate
    label: "{{ __backup_parts_certificate.path }}"

- name: Delete the checksum of the previous encrypted config.yaml
  ansible.builtin.file:
    path: "{{ backup_parts_directory }}/config.made_of"
    state: absent
  delegate_to: "{{ __backup_parts_planned.member }}"

- name: Encrypt config.yaml for the recipients
  ansible.builtin.command:
    argv: "{{ __backup_parts_planned.encryption_argv }}"
    stdin: ''
  delegate_to: "{{ __backup_parts_planned.member }}"
  changed_when: true

# Written last, so that an interrupted run encrypts the file again.
- name: Save the checksum of the encrypted config.yaml
  ansible.builtin.copy:
    content: "{{ __backup_parts_planned.ingredients }}"
    dest: "{{ backup_parts_directory }}/config.made_of"
    owner: root
    group: root
    mode: '0600'
  delegate_to: "{{ __backup_parts_planned.member }}"
  no_log: true
