# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Used by the timer jobs of the store, which can read from the delivery hosts but cannot reach a cluster member.
- name: Ship backups without querying the members
  # The caller's keywords must not cancel a refusal.
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Check how the role is called
      kmsops.fortanix_dsm.role_check:
        role: backup_ship
        entry_point: alone
      no_log: false
      register: __dsm_call

    - name: Ship backups without querying the members
      ansible.builtin.include_tasks:
        file: ship.yml
      vars:
        backup_ship_members: []
        __backup_ship_is_alone: true
