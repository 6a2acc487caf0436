# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is a LiftIsolationTasks.
# The methods are by_command and by_tasks. The last file is remove_firewall or, if the host has no such rules, unmark.
- name: Remove network isolation with every method that the inventory configures
  ansible.builtin.include_tasks: "isolate/{{ __carry_out_method }}.yml"
  loop: "{{ __carry_out_step.methods }}"
  loop_control:
    loop_var: __carry_out_method
