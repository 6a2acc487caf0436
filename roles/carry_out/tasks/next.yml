# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Before 2.19, ansible-core reads this path once more, without the variables of a host, if the file imports another one.
# The variable of a loop is still known then.
- name: "{{ carry_out_plan.next.told }}"
  ansible.builtin.include_tasks: steps/{{ __carry_out_kind }}.yml
  loop: ["{{ carry_out_plan.next.name }}"]
  loop_control:
    loop_var: __carry_out_kind

- name: Ask the hosts again that this was about, and plan the steps that are left
  ansible.builtin.include_tasks: "{{ __carry_out_part }}.yml"
  loop: "{{ __carry_out_asking + ['plan'] }}"
  loop_control:
    loop_var: __carry_out_part
  vars:
    __carry_out_ask: "{{ carry_out_plan.ask }}"
    __carry_out_after: "{{ carry_out_plan.progress }}"

# A task that is skipped takes time, too. So one task stands for four that are rarely needed.
- name: Attend to what the plan has besides its steps
  ansible.builtin.include_tasks: attend.yml
  when: >-
    carry_out_plan.tries | length > 0
    or carry_out_plan.around.watcher_is_behind
    or carry_out_plan.news | length > 0
    or carry_out_plan.refusals | length > 0

- name: Go on with the next step
  ansible.builtin.include_tasks: next.yml
  when: carry_out_plan.steps | length > 0
