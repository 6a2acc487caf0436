# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Stop the timers that are no longer configured
  ansible.builtin.systemd_service:
    name: "{{ __backup_store_leftover | basename }}"
    enabled: false
    state: stopped
  loop: "{{ __backup_store_planned.leftovers | select('match', '.*[.]timer$') | list }}"
  loop_control:
    loop_var: __backup_store_leftover

- name: Delete the systemd units of removed timers
  ansible.builtin.file:
    path: "{{ __backup_store_leftover }}"
    state: absent
  loop: "{{ __backup_store_planned.leftovers }}"
  loop_control:
    loop_var: __backup_store_leftover

- name: Reload systemd after removing timers
  ansible.builtin.systemd_service:
    daemon_reload: true
