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
  delegate_to: "{{ __backup_parts_member }}"

- name: Copy the recipients' certificates to the member
  ansible.builtin.copy:
    content: "{{ __backup_parts_certificate.1 }}"
    dest: "{{ __backup_parts_certificate.0 }}"
    owner: root
    group: root
    mode: '0600'
  delegate_to: "{{ __backup_parts_member }}"
  loop: "{{ __backup_parts_recipient_files | zip(__backup_parts_certificates) | list }}"
  loop_control:
    loop_var: __backup_parts_certificate
    label: "{{ __backup_parts_certificate.0 }}"

- name: Delete the checksum of the previous encrypted config.yaml
  ansible.builtin.file:
    path: "{{ backup_parts_directory }}/config.made_of"
    state: absent
  delegate_to: "{{ __backup_parts_member }}"

- name: Encrypt config.yaml for the recipients
  ansible.builtin.command:
    argv: >-
      {{ ['openssl', 'cms', '-encrypt', '-binary', '-aes256', '-outform', 'PEM', '-in', 'dsm_config_path' | kmsops.fortanix_dsm._setting,
          '-out', backup_parts_directory ~ '/config.cms'] + __backup_parts_recipient_files }}
    stdin: ''
  delegate_to: "{{ __backup_parts_member }}"
  changed_when: true

# Written last, so that an interrupted run encrypts the file again.
- name: Save the checksum of the encrypted config.yaml
  ansible.builtin.copy:
    content: "{{ __backup_parts_made_of }}"
    dest: "{{ backup_parts_directory }}/config.made_of"
    owner: root
    group: root
    mode: '0600'
  delegate_to: "{{ __backup_parts_member }}"
  no_log: true
