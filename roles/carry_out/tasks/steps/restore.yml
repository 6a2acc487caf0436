# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Record the phase
  ansible.builtin.import_tasks: ../record/record_phase.yml
  vars:
    __carry_out_phase: restore

- name: Restore the backup (at most 2 h for each command)
  kmsops.fortanix_dsm.restore:
    # Written first. It records whether an operator chose the backup, so that a recovery can continue without the store.
    notes:
      restore-note.json: "{{ __carry_out_step.note }}"
    candidates: ["{{ __carry_out_step.backup if __carry_out_step.is_staged else carry_out_copy }}"]
    steps: "{{ 'dsm_restore_steps' | kmsops.fortanix_dsm._setting }}"
    confirm: "{{ __carry_out_step.node }}"
    host_role: dr
    timeout: 7200
    expected_addresses: ["{{ __carry_out_step.address }}"]
    isolation: "{{ __carry_out_isolation }}"
    config: "{{ __carry_out_config_path }}"
    secrets_path: "{{ 'dsm_secrets_path' | kmsops.fortanix_dsm._setting }}"
    secrets_content: "{{ __carry_out_secrets | string }}"
    keep_copy: "{{ 'dsm_keep_wiped_days' | kmsops.fortanix_dsm._setting_or_default != 0 }}"
    health_timeout: "{{ __carry_out_start_timeout }}"
    run_id: "{{ __carry_out_run }}"
    # The planner has already chosen the backup using all available records.
    accept: "{{ __carry_out_accept_in_step + ['JOIN_UNKNOWN', 'LEDGER_MISSING', 'OLDER_THAN_JOIN', 'PLATFORM', 'UNVERIFIED', 'VERSION'] }}"
    expected_serial: "{{ 'dsm_serial' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
  # A backup that is found to be damaged in the store is not copied.
  when: __carry_out_step.is_staged or (carry_out_copy | default({})).id | default('') == __carry_out_step.backup.id
  register: __carry_out_restored
  # If the master key cannot be decrypted, the next plan starts again with another backup.
  failed_when:
    - __carry_out_restored is failed
    - (__carry_out_restored.details | default({})).key_opens | default(none) is not false
  vars: {__dsm_node_options: true, __dsm_reads_back: true}

# Recorded immediately. From now on this cluster may hold the only copy of the data, even if the canary check fails.
- name: Record the restored backup
  ansible.builtin.import_tasks: ../record/append_event.yml
  vars:
    __carry_out_event:
      kind: restored
      data: "{{ __carry_out_step.restored }}"
  when: __carry_out_restored.restored_id is defined
