# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Allow this store to read the other store's directory
  kmsops.fortanix_dsm.store_access:
    state: present
    user: "{{ __backup_store_source.user }}"
    public_key: "{{ __backup_store_found.public_key }}"
    readable: "{{ __backup_store_source.path }}"
    accept: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_accepted_codes }}"
  delegate_to: "{{ __backup_store_source.name }}"
  loop: "{{ __backup_store_planned.other_stores }}"
  loop_control:
    loop_var: __backup_store_source
    label: "{{ __backup_store_source.name }}"
  # Several second stores write to the same file.
  throttle: 1
