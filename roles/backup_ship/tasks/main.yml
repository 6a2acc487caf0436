# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The steps, in order, with their files in this folder. This role runs them itself. It first checks with
# the planner (plugins/plugin_utils/_plan/goals/) for refusals. The steps in brackets do not appear in the plan.
#
#   step            does                                     module            file
#   record_members  label the nodes of production            generation_label  ship.yml
#   (back_up)       start a backup, with dsm_backup_now      backup_run        now.yml
#   (hash)          compute checksums on the delivery hosts  source_hash       hash.yml
#   ship            pull new backups into the store          backup_ship       ship.yml
#   verify          verify every byte of them                backup_verify     ship.yml, then role backup_verify

- name: Ship backups to the backup store
  # The caller's keywords must not cancel a refusal.
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Check how the role is called
      kmsops.fortanix_dsm.role_check:
        role: backup_ship
      no_log: false
      register: __dsm_call

    - name: Ship new backups
      ansible.builtin.import_tasks: ship.yml
