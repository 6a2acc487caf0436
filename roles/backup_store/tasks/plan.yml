# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Inspect the store
  ansible.builtin.import_tasks: look.yml

- name: Read the SSH host keys and the authorized keys on every delivery host
  kmsops.fortanix_dsm.source_inspection:
    source: "{{ __backup_store_source }}"
  delegate_to: "{{ __backup_store_source.name }}"
  loop: "{{ __backup_store_found.remote_sources }}"
  loop_control:
    loop_var: __backup_store_source
    label: "{{ __backup_store_source.name }}"

- name: Check the timers and the delivery account, and compute the plan
  kmsops.fortanix_dsm.store_plan:
    is_partial: "{{ __backup_store_is_partial | default(false) }}"
    only_checks: "{{ __backup_store_only_checks | default(false) }}"
  no_log: false
  register: __backup_store_planned

- name: Return the plan  # noqa: var-naming[no-role-prefix]
  ansible.builtin.set_fact:
    backup_store_plan: "{{ __backup_store_planned.steps }}"
    __dsm_changed_host_keys: "{{ __backup_store_planned.changed_keys }}"
