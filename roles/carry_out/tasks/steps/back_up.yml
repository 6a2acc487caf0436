# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Take, ship and verify a backup while the host is a member
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.backup_ship
  vars:
    backup_ship_members: "{{ carry_out_plan.production.hosts }}"
    backup_ship_store: "{{ __carry_out_store }}"
    backup_ship_sources: "{{ __carry_out_sources }}"
    __backup_ship_now: true
    backup_ship_wait: "{{ carry_out_backup_wait }}"
    backup_ship_golden_for: "{{ (carry_out_goal.goal == 'prepare') | ternary(carry_out_plan.host.node, '') }}"
    __backup_ship_around: "{{ carry_out_plan.around }}"
