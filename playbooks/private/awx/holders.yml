# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Reads the holders of the roles in __dsm_awx_roles, which maps role names to IDs.
- name: Read the users and teams of each role
  ansible.builtin.set_fact:
    __dsm_awx_holders:
      role: "{{ __dsm_awx_role.key }}"
      users: "{{ query('awx.awx.controller_api', 'roles/' ~ __dsm_awx_role.value ~ '/users', return_all=true, request_timeout=60) }}"
      teams: "{{ query('awx.awx.controller_api', 'roles/' ~ __dsm_awx_role.value ~ '/teams', return_all=true, request_timeout=60) }}"
  loop: "{{ __dsm_awx_roles | dict2items }}"
  loop_control: {loop_var: __dsm_awx_role, label: "{{ __dsm_awx_role.key }}"}
  register: __dsm_awx_answered

- name: Record the roles that are assigned
  ansible.builtin.set_fact:
    __dsm_awx_held: "{{ __dsm_awx_answered.results | default([]) | kmsops.fortanix_dsm._list_role_holders }}"
