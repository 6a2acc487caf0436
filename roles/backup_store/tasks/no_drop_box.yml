# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Remove the public keys of the delivery account
  ansible.builtin.file:
    path: "{{ __backup_store_planned.drop_box.keys_file }}"
    state: absent

- name: Delete the delivery account
  ansible.builtin.user:
    name: "{{ __backup_store_planned.drop_box.user }}"
    state: absent

- name: Remove the sshd configuration of the delivery account
  ansible.builtin.file:
    path: "{{ __backup_store_planned.drop_box.rule_file }}"
    state: absent

- name: Reload sshd
  ansible.builtin.include_tasks:
    file: reload_sshd.yml

# Backups that were not pulled yet are kept.
- name: Remove the directories of the delivery account if they are empty
  ansible.builtin.command:
    argv: [rmdir, "{{ __backup_store_directory }}"]
    removes: "{{ __backup_store_directory }}"
    stdin: ''
  environment:
    LC_ALL: C
  loop:
    - "{{ __backup_store_planned.drop_box.incoming }}"
    - "{{ __backup_store_planned.drop_box.path }}"
  loop_control:
    loop_var: __backup_store_directory
  register: __backup_store_drop_removal
  changed_when: __backup_store_drop_removal is changed and __backup_store_drop_removal.rc == 0
  failed_when:
    - __backup_store_drop_removal.rc != 0
    - "'not empty' not in __backup_store_drop_removal.stderr | default('')"
