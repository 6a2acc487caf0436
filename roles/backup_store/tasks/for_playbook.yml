# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Entry point for ship_backups, which has checked the inventory.
- name: Check how the role is called
  kmsops.fortanix_dsm.role_check:
    role: backup_store
    validate: true
  no_log: false
  register: __dsm_call

- name: Set up the store
  ansible.builtin.import_tasks: set_up.yml
