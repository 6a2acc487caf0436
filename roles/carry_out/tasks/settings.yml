# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The result is a RoleSettings (plugins/plugin_utils/_plan/execution/step_settings.py).
- name: Read the settings
  kmsops.fortanix_dsm.role_settings:
    caller: "{{ carry_out_entry }}"
    goal: "{{ carry_out_goal }}"
    hosts: "{{ carry_out_hosts }}"
    sources: "{{ carry_out_sources }}"
  no_log: false
  register: __carry_out_settings
