# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Inspect the store
  ansible.builtin.include_tasks:
    file: look.yml

- name: Check the SSH keys on the delivery hosts
  ansible.builtin.include_tasks:
    file: look_at_sources.yml
  when: __backup_store_remote | length > 0

- name: Check the timers
  ansible.builtin.include_tasks:
    file: look_at_timers.yml
  when: __backup_store_timers | length > 0

- name: Check the delivery account
  ansible.builtin.include_tasks:
    file: look_at_drop_box.yml
  when: __backup_store_drop_user | length > 0

# Evaluated here, because role_path changes inside the next role.
- name: Compute the plan  # noqa: var-naming[no-role-prefix]
  ansible.builtin.set_fact:
    backup_store_plan: "{{ __backup_store_decided.steps }}"
    __backup_store_reasons: >-
      {{ __backup_store_decided.reasons
         + {'dsm_bandwidth_limit': 'dsm_bandwidth_limit' | kmsops.fortanix_dsm._setting} | kmsops.fortanix_dsm._check_variable_values }}
    __dsm_changed_host_keys: "{{ __backup_store_decided.changed_keys }}"

- name: Run the preflight checks
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.preflight
    rolespec_validate: false
  vars:
    preflight_python: "{{ backup_store_system_python }}"
    preflight_python_minimum: "{{ (__backup_store_timers | length > 0) | ternary('3.11', '3.9') }}"
    preflight_store_datacenter: "{{ __backup_store_datacenter }}"
    preflight_production_nodes: "{{ backup_store_production_nodes }}"
    preflight_reasons: "{{ __backup_store_reasons }}"
