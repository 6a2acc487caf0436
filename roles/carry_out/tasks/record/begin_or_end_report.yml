# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Starts the record of a rehearsal or recovery. If carry_out_problem is defined (it may be empty), ends the record instead.
- name: Set the run ID
  ansible.builtin.set_fact:
    __carry_out_run: "{{ carry_out_plan.host.run_id | default(carry_out_run_id, true) | default(__carry_out_new_run, true) }}"
  when: carry_out_problem is not defined

# Compared before and after a rehearsal, to show that production has not changed.
- name: Read the checksum of config.yaml on the production members
  ansible.builtin.stat:
    path: "{{ __carry_out_config_path }}"
    checksum_algorithm: sha256
    get_mime: false
    get_attributes: false
  delegate_to: "{{ __carry_out_member }}"
  loop: "{{ carry_out_plan.production.hosts }}"
  loop_control:
    loop_var: __carry_out_member
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  when: __carry_out_rehearses
  register: __carry_out_configs

- name: Record the start or result of the rehearsal or recovery
  kmsops.fortanix_dsm.drill:
    store: "{{ __carry_out_store_path }}"
    cluster_id: "{{ carry_out_plan.log.cluster_id }}"
    id: "{{ __carry_out_report if __carry_out_ends else __carry_out_new_report }}"
    state: "{{ __carry_out_ends | ternary('ended', 'begun') }}"
    step: "{{ 'copy' if __carry_out_begins_with_copy else omit }}"
    backup: "{{ carry_out_plan.restores.backup.id if __carry_out_begins_with_copy else omit }}"
    scenario: >-
      {{ 'dsm_scenario' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_scenario
         | default(__carry_out_rehearses | ternary('rehearsal', 'failover'), true) }}
    node: "{{ carry_out_plan.host.node }}"
    name: "{{ __carry_out_service_name }}"
    operator: "{{ __carry_out_operator }}"
    job: "{{ awx_job_id | default(tower_job_id | default('', true), true) | string }}"
    version: "{{ carry_out_plan.host.release }}"
    target_data_loss: "{{ 'dsm_target_data_loss' | kmsops.fortanix_dsm._setting or inventory_hostname | kmsops.fortanix_dsm._derive_rpo_target }}"
    disaster_at: "{{ carry_out_plan.around.disaster_at }}"
    target_recovery_time: "{{ 'dsm_target_recovery_time' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
    # Only a rehearsal must leave production unchanged.
    production: "{{ carry_out_plan.production.described if __carry_out_rehearses or not __carry_out_ends else {} }}"
    configs: "{{ __carry_out_configs.results | default([]) }}"
    objects: "{{ (carry_out_proof if __carry_out_ends else carry_out_canary).objects | default(omit, true) }}"
    problem: "{{ carry_out_problem | default('') | replace('\n', ' ') }}"
    proved: >-
      {{ ['canary ' ~ __carry_out_canary_name ~ ' of ' ~ carry_out_proof.written_at
          ~ ': its keys decrypt, sign and compute MACs'] if carry_out_proof.sequence is defined else [] }}
    isolation:
      way: "{{ 'dsm_isolation' | kmsops.fortanix_dsm._setting }}"
      has_run: "{{ __carry_out_restored.restored_id is defined and __carry_out_restored is changed }}"
      accepted: "{{ carry_out_created.accepted | default([]) + __carry_out_restored.accepted | default([]) }}"
    wipe:
      has_run: "{{ __carry_out_wiped.state | default('') == 'clean' }}"
      kept: "{{ __carry_out_wiped.kept.path | default('') }}"
      is_empty: "{{ __carry_out_cleans_up and carry_out_plan.reached }}"
    settings:
      host: "{{ inventory_hostname }}"
      digests: "{{ carry_out_plan.around.rehearsed[inventory_hostname] | default({}) }}"
    scope:
      checks: "{{ carry_out_goal.checks | default([]) }}"
      spares: "{{ carry_out_plan.host.spares }}"
    not_proved: [that clients reach the recovery]
    run: "{{ omit if __carry_out_rehearses else __carry_out_run_time }}"
  delegate_to: "{{ __carry_out_store_host }}"
  # A recovery continues even if it cannot be recorded.
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  when: carry_out_plan.log.cluster_id is defined
  vars:
    __carry_out_ends: "{{ carry_out_problem is defined }}"
    __carry_out_new_report: "{{ __carry_out_new_run if __carry_out_rehearses else __carry_out_run }}"
  register: carry_out_reported

- name: Warn that the run was not recorded
  kmsops.fortanix_dsm.show:
    warning: "{{ __carry_out_not_recorded }}"
  no_log: false
  when: carry_out_reported.drill is not defined
  register: carry_out_unrecorded
