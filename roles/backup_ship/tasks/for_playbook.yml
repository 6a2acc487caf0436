# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Entry point for ship_backups, which has checked the inventory, observed the site and imported plan.yml.
- name: Check how the role is called
  kmsops.fortanix_dsm.role_check:
    role: backup_ship
    validate: true
  no_log: false

- name: Ship new backups
  ansible.builtin.import_tasks: transfer.yml
  vars:
    __backup_ship_plan: "{{ __dsm_planned }}"
    __backup_ship_listed: "{{ carry_out_stored.delivered | default({}) }}"
