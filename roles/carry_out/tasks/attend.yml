# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# What a plan may have besides its steps. next.yml includes this file only if one of these tasks has work.
- name: Try what later steps need, and plan again
  ansible.builtin.include_tasks: try.yml
  when: carry_out_plan.tries | length > 0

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
