# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is a JoinTasks.
- name: Record the start of the preparation
  ansible.builtin.import_tasks: ../record/append_event.yml
  vars:
    __carry_out_event: "{{ __carry_out_step.preparation }}"

- name: Join the node to production
  ansible.builtin.import_tasks: join.yml
