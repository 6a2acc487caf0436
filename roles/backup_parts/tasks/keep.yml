# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Create the directory for encrypted files on the store
  ansible.builtin.file:
    path: "{{ backup_parts_directory }}"
    state: directory
    owner: root
    group: root
    mode: '0700'
  delegate_to: "{{ backup_parts_store }}"

- name: Copy the encrypted file to the store
  ansible.builtin.copy:
    content: "{{ __backup_parts_text }}"
    dest: "{{ backup_parts_directory }}/{{ __backup_parts_part }}.stored"
    owner: root
    group: root
    mode: '0600'
  delegate_to: "{{ backup_parts_store }}"
  diff: false

- name: Add the encrypted file to the backups in the store
  kmsops.fortanix_dsm.backup_part:
    store: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(backup_parts_store) }}"
    cluster_id: "{{ __backup_parts_planned.cluster_id | default(omit) }}"
    fingerprint: "{{ __backup_parts_planned.fingerprint | default(omit) }}"
    part: "{{ __backup_parts_part }}"
    src: "{{ backup_parts_directory }}/{{ __backup_parts_part }}.stored"
    if_locked: queue
    run_id: "{{ 'dsm_run_id' | kmsops.fortanix_dsm._setting | string }}"
  delegate_to: "{{ backup_parts_store }}"
