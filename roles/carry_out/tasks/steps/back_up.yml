# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is a BackUpTasks.
- name: Take, ship and verify a backup while the host is a member
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.backup_ship
    rolespec_validate: false
  vars:
    backup_ship_members: "{{ __carry_out_step.members }}"
    backup_ship_store: "{{ __carry_out_settings.store }}"
    backup_ship_sources: "{{ __carry_out_settings.sources }}"
    __backup_ship_now: true
    backup_ship_wait: "{{ __carry_out_step.wait }}"
    backup_ship_golden_for: "{{ __carry_out_step.golden_for }}"
    __backup_ship_around: "{{ carry_out_plan.around }}"
