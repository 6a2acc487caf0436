# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: List new backups on the delivery hosts and wait for pending ones
  kmsops.fortanix_dsm.backup_ship:
    store: "{{ __backup_ship_store_path }}"
    cluster: "{{ __backup_ship_whose.cluster }}"
    sources: "{{ __backup_ship_from.options }}"
    snapshot_started: "{{ __backup_ship_started.snapshot_started | default(omit) }}"
    there_before: "{{ __backup_ship_looks_before | first | default(omit) }}"
    quiet: "{{ '__backup_ship_quiet' | kmsops.fortanix_dsm._seconds }}"
    patience: "{{ 'backup_ship_wait' | kmsops.fortanix_dsm._seconds }}"
    if_locked: look
    extend_exclude: "{{ __backup_ship_exclude }}"
    accept: "{{ __backup_ship_accept }}"
  delegate_to: "{{ backup_ship_store }}"
  check_mode: true
  changed_when: false
  failed_when: false
  diff: false
  vars:
    ansible_python_interpreter: "{{ 'dsm_store_python' | kmsops.fortanix_dsm._setting(backup_ship_store) }}"
  # The playbook may already have listed the backups. That list is sufficient unless a backup may still be growing.
  when: >-
    __backup_ship_now | bool or __backup_ship_listed.backups is not defined
    or __backup_ship_hashing.newest > now().timestamp() - '__backup_ship_quiet' | kmsops.fortanix_dsm._seconds
  register: __backup_ship_expected

- name: Compute checksums of new backups on the delivery hosts
  kmsops.fortanix_dsm.source_hash:
    files: "{{ __backup_ship_hashing.files[__backup_ship_host.address] }}"
  delegate_to: "{{ __backup_ship_host.name }}"
  loop: "{{ __backup_ship_hashing.hosts }}"
  loop_control:
    loop_var: __backup_ship_host
    label: "{{ __backup_ship_host.name }}"
  # Without checksums, only size and modification time are compared before and after the transfer.
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  register: __backup_ship_hashed

- name: Save the checksums
  ansible.builtin.set_fact:
    __backup_ship_hashes: "{{ __backup_ship_hashing.found }}"
    __backup_ship_hash_problems: "{{ __backup_ship_hashing.reasons }}"
    backup_ship_unhashed: "{{ __backup_ship_hashing.reasons | kmsops.fortanix_dsm._format_reasons }}"
