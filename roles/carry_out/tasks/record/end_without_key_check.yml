# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# An operator has vouched for the keys, so no key check will end the record. If left open, it would record later, unrelated failures.
- name: Record the result of the recovery
  ansible.builtin.include_tasks: end_report.yml
  when: carry_out_record.open_id | length > 0 and __carry_out_restored.restored_id is defined
  vars:
    carry_out_problem: ''
