# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Reads all host keys, because sshd decides which one it presents. In FIPS mode, it has or uses no Ed25519 key.
- name: Read the SSH host keys and the authorized keys on every delivery host
  kmsops.fortanix_dsm.lenient_command:
    argv:
      - sh
      - -c
      - |
        cat "$1" "${1%/*}"/ssh_host_*_key.pub 2>/dev/null
        echo "authorized:$(base64 "$(getent passwd "$2" | cut -d: -f6)/.ssh/authorized_keys" 2>/dev/null | tr -d '\n')"
      - sh
      - "{{ __backup_store_source.host_key_file | default('/etc/ssh/ssh_host_ed25519_key.pub') }}"
      - "{{ __backup_store_source.user | default('') }}"
    stdin: ''
  changed_when: false
  failed_when: false
  check_mode: false
  delegate_to: "{{ __backup_store_source.name }}"
  loop: "{{ __backup_store_remote }}"
  loop_control:
    loop_var: __backup_store_source
    label: "{{ __backup_store_source.name }}"
  ignore_unreachable: true
  any_errors_fatal: false
  register: __backup_store_host_keys

- name: Check this store's read access to the other store
  kmsops.fortanix_dsm.store_access:
    state: present
    user: "{{ __backup_store_source.user }}"
    public_key: "{{ __backup_store_public_key }}"
    readable: "{{ __backup_store_source.path }}"
    accept: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_accepted_codes }}"
  delegate_to: "{{ __backup_store_source.name }}"
  loop: "{{ __backup_store_others }}"
  loop_control:
    loop_var: __backup_store_source
    label: "{{ __backup_store_source.name }}"
  check_mode: true
  register: __backup_store_access
  when: __backup_store_public_key | length > 0
