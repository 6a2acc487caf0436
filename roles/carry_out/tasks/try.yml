# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# What can fail half-way is tried before the first step.
- name: Try what later steps need
  ansible.builtin.include_tasks: try_{{ __carry_out_tried }}.yml
  loop: "{{ carry_out_plan.tries }}"
  loop_control:
    loop_var: __carry_out_tried

- name: Plan the steps to the goal again
  ansible.builtin.import_tasks: plan.yml
  vars:
    __carry_out_after: "{{ carry_out_plan.previous }}"

- name: Try what the new plan needs
  ansible.builtin.include_tasks: try.yml
  when: carry_out_plan.tries | length > 0
