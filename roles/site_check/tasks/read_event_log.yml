# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Read the event log of the store, and compare it with the inventory
  kmsops.fortanix_dsm.production_check:
    role: "{{ site_check_role }}"
    if_outdated: "{{ 'dsm_if_outdated' | kmsops.fortanix_dsm._setting }}"
    is_told_later: "{{ __dsm_tells_production | default(false) }}"
    store: "{{ __site_check_store }}"
    lists_backups: "{{ __dsm_needs_backups | default(false) }}"
  delegate_to: "{{ __site_check_store | default('localhost', true) }}"
  vars: {ansible_ssh_timeout: 10}
  no_log: false
  run_once: true
  register: __dsm_event_log  # noqa: var-naming[no-role-prefix]
