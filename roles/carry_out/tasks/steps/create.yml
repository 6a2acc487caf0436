# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is a CreateTasks.
- name: Record the phase
  ansible.builtin.import_tasks: ../record/record_phase.yml
  vars:
    __carry_out_phase: create

- name: Bootstrap a new cluster (at most 30 min)
  kmsops.fortanix_dsm.cluster_create:
    self_address: "{{ __carry_out_step.self_address }}"
    config: "{{ __carry_out_settings.config_path }}"
    confirm: "{{ __carry_out_step.node }}"
    host_role: dr
    timeout: 1800
    expected_addresses: "{{ __carry_out_step.addresses }}"
    isolation: "{{ __carry_out_step.isolation }}"
    forbidden_paths: "{{ __carry_out_settings.forbidden_paths }}"
    purpose: "{{ __carry_out_step.purpose }}"
    run_id: "{{ __carry_out_step.run_id }}"
    accept: "{{ __carry_out_step.accept }}"
    expected_serial: "{{ __carry_out_step.serial }}"
  register: carry_out_created
  vars:
    __dsm_reads_back: "{{ __carry_out_step.knows_release }}"

- name: Record the new cluster
  ansible.builtin.import_tasks: ../record/append_event.yml
  vars:
    __carry_out_event: "{{ __carry_out_step.event | kmsops.fortanix_dsm._complete_event(carry_out_created, carry_out_reported) }}"

- name: Wait until the new cluster reports its DSM version
  kmsops.fortanix_dsm.cluster_wait_for:
    condition: started
    timeout: "{{ __carry_out_settings.prove_timeout }}"
  failed_when: false
  when: not __carry_out_step.knows_release
