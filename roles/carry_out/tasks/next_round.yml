# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Runs one round, such as [steps/join, observe/ask_hosts, plan], which ends with a new plan or fails. The latest plan lists the files.
- name: "{{ carry_out_plan.round.title }}"
  ansible.builtin.include_tasks: "{{ __carry_out_part }}.yml"
  loop: "{{ carry_out_plan.round.files }}"
  loop_control:
    loop_var: __carry_out_part
  vars:
    __carry_out_ask: "{{ carry_out_plan.ask }}"
    __carry_out_after: "{{ carry_out_plan.round.after }}"

- name: Continue with the new plan
  ansible.builtin.include_tasks: next_round.yml
  when:
    - carry_out_plan.round.files | length > 0
    - inventory_hostname | kmsops.fortanix_dsm._may_change
