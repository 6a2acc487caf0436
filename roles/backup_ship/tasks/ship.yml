# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory, unless a playbook of the collection has done so
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.site_check
    rolespec_validate: false
  vars:
    site_check_role: backup_ship
  when: "'backup_ship' | kmsops.fortanix_dsm._is_called_directly"

- name: Plan the shipment, unless the caller has done so
  ansible.builtin.include_tasks: observe_and_plan.yml
  when: "'backup_ship' | kmsops.fortanix_dsm._is_called_directly"

- name: Pull, store and verify new backups
  ansible.builtin.import_tasks: transfer.yml
