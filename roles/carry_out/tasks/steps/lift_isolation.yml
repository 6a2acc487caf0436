# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Saved first, because a delegated task sees the connection variables of its delegate.
- name: Read the command
  ansible.builtin.set_fact:
    __carry_out_firewall_argv: "{{ __carry_out_unisolate_argv }}"

- name: Lift the isolation of the host
  ansible.builtin.command:
    argv: "{{ __carry_out_firewall_argv }}"
    stdin: ''
  delegate_to: "{{ __carry_out_isolate_host }}"
  become: "{{ carry_out_isolate_become | bool }}"
  changed_when: false
  # If it is not set, a person has done that.
  when: __carry_out_firewall_argv | length > 0

- name: Remove the notes of a requested backup and of the isolation
  ansible.builtin.file:
    path: /var/lib/kmsops/{{ __carry_out_note }}
    state: absent
  delegate_to: "{{ __carry_out_step.host }}"
  loop: [requested, isolated]
  loop_control:
    loop_var: __carry_out_note
