# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Run each check
  ansible.builtin.include_tasks: rehearsal/run_check.yml
  loop: "{{ __carry_out_step.checks }}"
  loop_control:
    loop_var: __carry_out_site_step
    label: "{{ __carry_out_site_step.name }}"
