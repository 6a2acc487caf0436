# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Read the store's event log and backups, and look for backups that have not been shipped
  kmsops.fortanix_dsm.observe_store:
    sources: "{{ __carry_out_settings.sources }}"
    reuse_seconds: "{{ __carry_out_ask.reuse | default(0) }}"
    follows_restore: "{{ __carry_out_ask.follows_restore | default(false) }}"
    lists_deliveries: "{{ __carry_out_ask.deliveries | default(true) }}"
    admits_clients: "{{ __carry_out_settings.admits_clients }}"
  delegate_to: "{{ __carry_out_settings.store_host }}"
  vars: {ansible_ssh_timeout: 5}
  when: __carry_out_settings.store | length > 0
  register: carry_out_stored
