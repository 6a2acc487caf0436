# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is a CatchUpTasks.
- name: Record missed events in the store
  ansible.builtin.include_tasks: record/append_event.yml
  loop: "{{ __carry_out_step.events }}"
  loop_control:
    loop_var: __carry_out_event
    label: "{{ __carry_out_event.kind }}"
