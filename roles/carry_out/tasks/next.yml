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
  ansible.builtin.include_tasks: plan.yml
  vars:
    __carry_out_ask: "{{ carry_out_plan.ask }}"
    __carry_out_after: "{{ carry_out_plan.progress }}"

- name: Tell the quorum watcher that production has other members
  ansible.builtin.include_tasks: watcher.yml
  when: carry_out_plan.around.watcher_is_behind

- name: Show what the plan did not say before
  ansible.builtin.debug:
    msg: "{{ carry_out_plan.news }}"
  when: carry_out_plan.news | length > 0

- name: Fail if something speaks against the next step
  ansible.builtin.fail:
    msg: "{{ carry_out_plan.refusals | kmsops.fortanix_dsm.dsm_sentences(carry_out_accept) | join('\n') }}"
  when: carry_out_plan.refusals | length > 0

- name: Go on with the next step
  ansible.builtin.include_tasks: next.yml
  when: carry_out_plan.steps | length > 0
