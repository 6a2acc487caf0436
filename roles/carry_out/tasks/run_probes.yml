# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Checks the prerequisites for steps that could otherwise fail half-way.
- name: "{{ carry_out_plan.round.title }}"
  ansible.builtin.include_tasks: "{{ __carry_out_part }}.yml"
  loop: "{{ carry_out_plan.round.files }}"
  loop_control:
    loop_var: __carry_out_part
  vars:
    __carry_out_after: "{{ carry_out_plan.round.after }}"

- name: Check the prerequisites for the new plan
  ansible.builtin.include_tasks: run_probes.yml
  when: carry_out_plan.tries | length > 0
