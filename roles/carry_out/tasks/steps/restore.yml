# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is a RestoreTasks.
- name: Record the phase
  ansible.builtin.import_tasks: ../record/record_phase.yml
  vars:
    __carry_out_phase: restore

# Otherwise, copy_backup.yml has set this fact.
- name: Use the copy that an earlier run has left on the node
  ansible.builtin.set_fact:
    carry_out_copy: {backup: "{{ __carry_out_step.backup }}"}
  when: __carry_out_step.is_staged

- name: Restore the backup (at most 2 h for each command)
  kmsops.fortanix_dsm.restore:
    # Written first. They record whether an operator chose the backup, so that a recovery can continue without the store.
    notes: "{{ __carry_out_step.notes }}"
    candidates: ["{{ carry_out_copy.backup }}"]
    steps: "{{ 'dsm_restore_steps' | kmsops.fortanix_dsm._setting }}"
    confirm: "{{ __carry_out_step.node }}"
    host_role: dr
    timeout: 7200
    expected_addresses: "{{ __carry_out_step.addresses }}"
    isolation: "{{ __carry_out_step.isolation }}"
    config: "{{ __carry_out_settings.config_path }}"
    secrets_path: "{{ __carry_out_step.secrets_path }}"
    secrets_content: "{{ 'dsm_secrets_content' | kmsops.fortanix_dsm._setting | string }}"
    keep_copy: "{{ __carry_out_step.keeps_copy }}"
    health_timeout: "{{ __carry_out_step.start_timeout }}"
    run_id: "{{ __carry_out_step.run_id }}"
    accept: "{{ __carry_out_step.accept }}"
    expected_serial: "{{ __carry_out_step.serial }}"
  # A backup that is found to be damaged in the store is not copied.
  when: carry_out_copy.backup.id | default('') == __carry_out_step.backup.id
  register: __carry_out_restored
  # If the master key cannot be decrypted, the next plan starts again with another backup.
  failed_when:
    - __carry_out_restored is failed
    - (__carry_out_restored.details | default({})).key_opens | default(none) is not false
  vars: {__dsm_reads_back: true}

# Recorded immediately. From now on this cluster may hold the only copy of the data, even if the canary check fails.
- name: Record the restored backup
  ansible.builtin.import_tasks: ../record/append_event.yml
  vars:
    __carry_out_event: "{{ __carry_out_step.event }}"
  when: __carry_out_restored.restored_id is defined
