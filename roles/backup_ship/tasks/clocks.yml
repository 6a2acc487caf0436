# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# If a clock cannot be read, assume the skew from the last shipment, or no skew if none was recorded.
- name: Read the clocks
  ansible.builtin.command:
    argv: [date, +%s]
  delegate_to: "{{ __backup_ship_host.name }}"
  loop: "{{ __backup_ship_from.managed | kmsops.fortanix_dsm._list_clock_hosts(backup_ship_store) }}"
  loop_control:
    loop_var: __backup_ship_host
    label: "{{ __backup_ship_host.name }}"
  check_mode: false
  changed_when: false
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  vars:
    ansible_ssh_timeout: 5
  register: __backup_ship_clocks

- name: Record the clock skews
  ansible.builtin.set_fact:
    __backup_ship_skews: "{{ __backup_ship_clocks.results | kmsops.fortanix_dsm._compute_clock_skews }}"
