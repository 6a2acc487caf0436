# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A login that does not work would stop all backups, so the store tests it before any file is changed.
- name: Read config.yaml, unless a playbook of the collection has done so
  ansible.builtin.include_tasks: look.yml
  when: "'backup_config' | kmsops.fortanix_dsm._is_called_directly"

- name: Test a new delivery login
  when: backup_config_look | kmsops.fortanix_dsm._has_new_login
  run_once: true
  vars:
    __backup_config_store: "{{ 'store' | kmsops.fortanix_dsm._site }}"
  block:
    - name: Deliver a test file with the new login, and remove it
      kmsops.fortanix_dsm.delivery_trial:
        production: true
        store: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(__backup_config_store) }}"
        scp: "{{ backup_config_look | kmsops.fortanix_dsm._build_new_login(__backup_config_backup) }}"
        key_file: "{{ 'dsm_store_key_file' | kmsops.fortanix_dsm._setting(__backup_config_store) }}"
        known_hosts: "{{ 'dsm_store_known_hosts' | kmsops.fortanix_dsm._setting(__backup_config_store) }}"
      delegate_to: "{{ __backup_config_store | default(inventory_hostname, true) }}"
      failed_when: false
      # Otherwise, run_once would end the play if the store is unreachable.
      ignore_errors: true  # noqa: ignore-errors
      ignore_unreachable: true
      any_errors_fatal: false
      vars:
        ansible_python_interpreter: "{{ 'dsm_store_python' | kmsops.fortanix_dsm._setting(__backup_config_store) }}"
      when:
        - __backup_config_store | length > 0
        # Another failed login could lock the account.
        - "'DELIVERY_FAILED' not in __backup_config_accept"
      register: __backup_config_trial

    - name: Fail if the new login cannot deliver, or show whether it was tested
      kmsops.fortanix_dsm.login_verdict:
        trial: "{{ __backup_config_trial }}"
        accepted: "{{ __backup_config_accept }}"
      no_log: false
