# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Plan the steps to the goal
  kmsops.fortanix_dsm.plan:
    goal: "{{ carry_out_goal.goal }}"
    host: "{{ carry_out_goal.host | default(inventory_hostname) }}"
    broken: "{{ carry_out_goal.broken | default('') }}"
    hosts: "{{ carry_out_goal.hosts | default([]) }}"
    move: "{{ carry_out_goal.move | default({}) }}"
    size: "{{ carry_out_goal.size | default(3) }}"
    also_dead: "{{ carry_out_goal.also_dead | default([]) }}"
    backup: "{{ carry_out_goal.backup | default('latest') }}"
    again: "{{ carry_out_goal.again | default(false) }}"
    ended: "{{ carry_out_goal.ended | default(false) }}"
    store: "{{ carry_out_store }}"
    accept: "{{ carry_out_accept }}"
    after: "{{ carry_out_after | default({}) }}"
  register: carry_out_plan

# What can fail half-way is tried before the first step.
- name: Try what later steps need, and plan again
  when: carry_out_plan.tries | length > 0
  block:
    - name: Try what later steps need
      ansible.builtin.include_tasks: try_{{ __carry_out_tried }}.yml
      loop: "{{ carry_out_plan.tries }}"
      loop_control:
        loop_var: __carry_out_tried

    - name: Plan the steps to the goal again
      ansible.builtin.include_tasks: plan.yml
      vars:
        carry_out_after: "{{ carry_out_plan.previous }}"
