# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Create the store's directories
  ansible.builtin.file:
    path: "{{ __backup_store_directory }}"
    state: directory
    owner: root
    group: root
    mode: '0700'
  loop: "{{ __backup_store_found.directories }}"
  loop_control:
    loop_var: __backup_store_directory
