# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Compute the plan
  ansible.builtin.import_tasks: plan.yml

- name: Check and carry out the plan
  ansible.builtin.include_tasks: change.yml
  when: not __backup_store_planned.is_settled
