# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is an IsolateTasks.
# Copying the backup takes a long time, during which another run may have added the host to production.
- name: Check that the host still has no cluster
  kmsops.fortanix_dsm.vacancy_check:
  delegate_to: "{{ __carry_out_step.host }}"
  no_log: false

# The methods are by_command, by_tasks and by_firewall, which is the default. The last file is mark, unless the firewall has done that.
- name: Isolate the host with every method that the inventory configures
  ansible.builtin.include_tasks: "isolate/{{ __carry_out_method }}.yml"
  loop: "{{ __carry_out_step.methods }}"
  loop_control:
    loop_var: __carry_out_method
  vars:
    __carry_out_firewall: "{{ __carry_out_step.firewall }}"
