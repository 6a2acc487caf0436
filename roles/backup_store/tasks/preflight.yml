# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Run the preflight checks
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.preflight
    rolespec_validate: false
  vars:
    preflight_python: "{{ backup_store_system_python }}"
    preflight_python_minimum: "{{ __backup_store_planned.python_minimum }}"
    preflight_store_datacenter: "{{ 'dsm_datacenter' | kmsops.fortanix_dsm._setting | string }}"
    preflight_production_nodes: "{{ backup_store_production_nodes }}"
    preflight_reasons: "{{ __backup_store_planned.reasons }}"
