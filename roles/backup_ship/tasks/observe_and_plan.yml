# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Gather the state of all hosts
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.carry_out
    tasks_from: ask_whole_site.yml
    rolespec_validate: false
  vars:
    carry_out_hosts: "{{ [backup_ship_members] | select | flatten(levels=1) }}"
    carry_out_store: "{{ backup_ship_store }}"
    carry_out_sources: "{{ backup_ship_sources }}"

- name: Plan the shipment
  ansible.builtin.import_tasks: plan.yml
