# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Build a new Python environment on the store
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.backup_store
    tasks_from: python.yml
    rolespec_validate: false
    apply:
      delegate_to: "{{ __carry_out_settings.store_host }}"
  vars:
    __backup_store_host: "{{ __carry_out_settings.store }}"
    backup_store_sources: "{{ __carry_out_settings.sources }}"
    # The next shipping run installs what the timers need.
    __backup_store_is_partial: true

- name: Copy the backup with the new environment
  ansible.builtin.import_tasks: push_backup.yml
  vars:
    __carry_out_handled_codes: [CORRUPT]
