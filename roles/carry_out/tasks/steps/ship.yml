# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Pull, store and verify new backups
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.backup_ship
  vars:
    backup_ship_members: "{{ carry_out_plan.production.hosts }}"
    backup_ship_store: "{{ __carry_out_store }}"
    backup_ship_sources: "{{ __carry_out_sources }}"
    __backup_ship_now: false
    __backup_ship_around: "{{ carry_out_plan.around }}"
