# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# One round, such as [steps/join, observe/ask_hosts, plan]. It ends with a new plan, or fails. The last plan names the files.
- name: "{{ carry_out_plan.round.title }}"
  ansible.builtin.include_tasks: "{{ __carry_out_part }}.yml"
  loop: "{{ carry_out_plan.round.files }}"
  loop_control:
    loop_var: __carry_out_part
  vars:
    __carry_out_ask: "{{ carry_out_plan.ask }}"
    __carry_out_after: "{{ carry_out_plan.round.after }}"

# Not a round of its own, because Ansible gets slower with each level of includes.
- name: Try what later steps need, and plan again
  ansible.builtin.include_tasks: run_probes.yml
  when: carry_out_plan.tries | length > 0

- name: Go on with the new plan
  ansible.builtin.include_tasks: next_round.yml
  when: carry_out_plan.round.files | length > 0
