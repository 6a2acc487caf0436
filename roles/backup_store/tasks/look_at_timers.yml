# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the settings of the pruning timer
  ansible.builtin.set_fact:
    __backup_store_pruning: >-
      {{ __backup_store_timers | kmsops.fortanix_dsm._check_pruning_timer(
           __backup_store_timer_given | combine(backup_store_timer_variables), query('ansible.builtin.varnames', '^(?!__)'),
           __backup_store_timer_names | kmsops.fortanix_dsm._check_settings) }}

- name: Check the timer schedules with systemd
  ansible.builtin.command:
    argv: [systemd-analyze, calendar, "{{ __backup_store_timer.calendar }} UTC"]
    stdin: ''
  loop: "{{ __backup_store_allowed_timers }}"
  loop_control:
    loop_var: __backup_store_timer
    label: "{{ __backup_store_timer.job }}"
  changed_when: false
  failed_when: false
  check_mode: false
  register: __backup_store_calendars

- name: Check which timers are active
  ansible.builtin.command:
    argv:
      - systemctl
      - show
      - --property=ActiveState
      - --property=UnitFileState
      - kmsops-store-{{ __backup_store_timer.job }}{{ __backup_store_suffix }}.timer
  loop: "{{ __backup_store_allowed_timers }}"
  loop_control:
    loop_var: __backup_store_timer
    label: "{{ __backup_store_timer.job }}"
  changed_when: false
  failed_when: false
  check_mode: false
  register: __backup_store_running

- name: Compute the checksum of this collection on the controller
  ansible.builtin.command:
    argv: ["{{ ansible_playbook_python }}", "{{ role_path }}/files/pack.py", "{{ role_path }}/../.."]
    stdin: ''
  delegate_to: localhost
  become: false
  vars: {ansible_become: null}
  changed_when: false
  check_mode: false
  register: __backup_store_packed

- name: Check whether the store has the same version of this collection
  ansible.builtin.stat:
    path: "{{ __backup_store_collections }}/complete"
    get_checksum: false
    get_mime: false
    get_attributes: false
  failed_when: false
  register: __backup_store_collection

- name: Render the systemd units and the configuration of the timer jobs
  ansible.builtin.set_fact:
    __backup_store_timer_text: "{{ lookup('ansible.builtin.template', role_path ~ '/templates/' ~ __backup_store_unit.template) }}"
  loop: "{{ __backup_store_timer_files }}"
  loop_control:
    loop_var: __backup_store_unit
    label: "{{ __backup_store_unit.path }}"
  register: __backup_store_rendered

- name: Read the installed systemd units and configuration
  ansible.builtin.slurp:
    src: "{{ __backup_store_unit.path }}"
  loop: "{{ __backup_store_timer_files }}"
  loop_control:
    loop_var: __backup_store_unit
    label: "{{ __backup_store_unit.path }}"
  failed_when: false
  register: __backup_store_timer_told
