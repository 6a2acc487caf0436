# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Tests the settings that reduce SSH round trips on the hosts in __discover_responding.
- name: Find the Python interpreter that runs modules
  kmsops.fortanix_dsm.connection_trial:
  delegate_to: "{{ __discover_other }}"
  loop: "{{ __discover_responding }}"
  loop_control:
    loop_var: __discover_other
  run_once: true

- name: Test pipelining, which sudo's requiretty option prevents
  kmsops.fortanix_dsm.connection_trial:
    is_pipelined: true
  delegate_to: "{{ __discover_other }}"
  vars:
    ansible_pipelining: true
  loop: "{{ __discover_responding }}"
  loop_control:
    loop_var: __discover_other
  run_once: true
