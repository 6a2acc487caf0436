# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is a CheckKeysTasks.
- name: Record the phase
  ansible.builtin.import_tasks: ../record/record_phase.yml
  vars:
    __carry_out_phase: start

- name: Wait until every restored replica responds (at most {{ __carry_out_settings.prove_timeout | kmsops.fortanix_dsm._format_duration_setting }})
  kmsops.fortanix_dsm.cluster_wait_for:
    condition: health_all
    timeout: "{{ __carry_out_settings.prove_timeout }}"

- name: Record the phase
  ansible.builtin.import_tasks: ../record/record_phase.yml
  vars:
    __carry_out_phase: prove

- name: Check the canary keys in the restored cluster
  kmsops.fortanix_dsm.canary:
    endpoint: "{{ __carry_out_step.endpoint }}"
    ca_path: "{{ __carry_out_settings.api_ca }}"
    api_key: "{{ 'dsm_api_key' | kmsops.fortanix_dsm._setting }}"
    name: "{{ 'dsm_canary_name' | kmsops.fortanix_dsm._setting }}"
    state: proved
    patience: 60
    reference_time: "{{ __carry_out_step.disaster_at | default(omit, true) }}"
  delegate_to: "{{ __carry_out_settings.api_host }}"
  become: "{{ __carry_out_settings.api_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  register: carry_out_proof
  # In a recovery, the next plan explains how to continue without this check.
  failed_when: carry_out_proof is failed and __carry_out_settings.is_rehearsal

# Stored on the node, so that a recovery can continue without the store.
- name: Record the backup choice and the key check on the node
  kmsops.fortanix_dsm.node_notes:
    notes: "{{ __carry_out_step.notes }}"
  when: carry_out_proof.sequence is defined
  vars: {__dsm_reads_back: true}

- name: Record the result of the canary check
  ansible.builtin.import_tasks: ../record/append_event.yml
  vars:
    __carry_out_event: "{{ __carry_out_step.event | kmsops.fortanix_dsm._complete_event(carry_out_proof) }}"
  when: carry_out_proof.sequence is defined

- name: Continue a rehearsal with its further checks
  ansible.builtin.include_tasks: "rehearsal/{{ __carry_out_follow_up }}.yml"
  loop: "{{ __carry_out_step.follow_ups }}"
  loop_control:
    loop_var: __carry_out_follow_up

- name: Record the result of the recovery
  ansible.builtin.include_tasks: end_report.yml
  when: carry_out_record.open_id | length > 0 and not __carry_out_settings.cleans_up
  vars:
    carry_out_problem: "{{ '' if carry_out_proof.sequence is defined else carry_out_proof.msg }}"
