# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Lift the isolation
  ansible.builtin.import_tasks: ../firewall.yml
  vars:
    __carry_out_firewall: {variable: dsm_unisolate_argv, task: Lift the isolation of the host}
  # If it is not set, a person has done that.
  when: "'dsm_unisolate_argv' | kmsops.fortanix_dsm._setting(__carry_out_step.host) | length > 0"

- name: Remove the notes of a requested backup and of the isolation
  ansible.builtin.file:
    path: /var/lib/kmsops/{{ __carry_out_note }}
    state: absent
  delegate_to: "{{ __carry_out_step.host }}"
  loop: [requested, isolated]
  loop_control:
    loop_var: __carry_out_note
