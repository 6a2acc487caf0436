# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Entry point for the report_readiness playbook, which has checked the inventory and observed the site.
- name: Check how the role is called
  kmsops.fortanix_dsm.role_check:
    role: readiness
  no_log: false
  register: __dsm_call

- name: Query the hosts and assess the store's records
  ansible.builtin.import_tasks: assess.yml

- name: Query the second store if the first did not return a report
  ansible.builtin.include_tasks: fall_back.yml
  when: readiness_found.report is not defined
