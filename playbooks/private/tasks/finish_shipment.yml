# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Explain why a failed shipment did not query the delivery hosts
  kmsops.fortanix_dsm.delivery_check:
  no_log: false
  when: backup_ship_backups is not defined

- name: Update the next step if the shipment failed or may have completed that step
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.carry_out
    tasks_from: find_next_step.yml
    rolespec_validate: false
  when: backup_ship_backups is not defined or __dsm_outlook.awaits_backup

- name: Fail if a delivery host's SSH host key differs from the pinned key
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ __dsm_changed_host_keys }}"
    accepted: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting }}"
    is_refusal: false
  no_log: false
  when: backup_ship_backups is defined
