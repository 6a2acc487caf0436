# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# FIPS mode refuses Ed25519.
- name: Generate the store's SSH key
  ansible.builtin.command:
    argv: [ssh-keygen, -q, -t, "{{ __backup_store_type }}", -N, '', -C, "kmsops pull from {{ inventory_hostname }}",
           -f, "{{ __backup_store_found.key_file }}"]
    creates: "{{ __backup_store_found.key_file }}"
    stdin: ''
  loop: [ed25519, ecdsa]
  loop_control:
    loop_var: __backup_store_type
  failed_when: __backup_store_type == 'ecdsa' and __backup_store_new_key.rc != 0
  register: __backup_store_new_key

- name: Read the store's new public key
  ansible.builtin.include_tasks:
    file: look.yml
