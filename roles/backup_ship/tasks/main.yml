# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The steps, in order, with their files in this folder. This role runs them itself. It first checks with
# the planner (plugins/plugin_utils/_plan/goals/) for refusals. The steps in brackets do not appear in the plan.
#
#   step            does                                     module            file
#   record_members  record production in a new store         ledger            prepare.yml
#                   label the nodes of production            generation_label  prepare.yml
#   (back_up)       start a backup, with dsm_backup_now      backup_run        now.yml
#   (hash)          compute checksums on the delivery hosts  source_checksums  transfer.yml
#   ship            pull new backups into the store          backup_ship       transfer.yml
#   verify          verify every byte of them                backup_verify     transfer.yml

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

    # In an imported file, Ansible would evaluate delegate_to even for a host that the caller's condition excludes.
    - name: Ship new backups
      ansible.builtin.include_tasks: ship.yml
  always:
    - name: Show the result and the next step in a user's playbook
      kmsops.fortanix_dsm.role_summary:
      no_log: false
      when: "'backup_ship' | kmsops.fortanix_dsm._is_called_directly"
