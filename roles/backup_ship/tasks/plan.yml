# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Plan the steps to ship all backups
  kmsops.fortanix_dsm.plan:
    goal: ship
    store: "{{ backup_ship_store }}"
    accept: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_accepted_codes }}"
  no_log: false
  vars:
    __dsm_just_observed: true
  register: __dsm_planned
