# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Plan the steps to ship all backups
  kmsops.fortanix_dsm.plan:
    goal: ship
    store: "{{ inventory_hostname }}"
    accept: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_accepted_codes }}"
  no_log: false
  vars:
    __dsm_just_observed: true
  register: __dsm_planned

- name: Determine the operator's next step
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.carry_out
    tasks_from: find_next_step.yml
    rolespec_validate: false
  vars:
    __carry_out_looks: []
