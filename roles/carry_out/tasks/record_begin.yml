# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Name the run
  ansible.builtin.set_fact:
    __carry_out_run: "{{ carry_out_plan.host.run_id | default(carry_out_run_id, true) | default(__carry_out_new_run, true) }}"
    __carry_out_drill: "{{ (carry_out_goal.goal == 'rehearse') | ternary('drill' ~ now(utc=true, fmt='-%Y%m%dT%H%M%SZ'), '') }}"
  vars:
    __carry_out_new_run: "{{ (carry_out_goal.goal == 'rehearse') | ternary('drill', 'recovery') ~ now(utc=true, fmt='-%Y%m%dT%H%M%SZ') }}"

- name: Read the configuration of production
  ansible.builtin.include_tasks: record_configs.yml

- name: Begin the record of the drill or recovery
  kmsops.fortanix_dsm.drill:
    store: "{{ __carry_out_store_path }}"
    cluster_id: "{{ carry_out_plan.log.cluster_id }}"
    id: "{{ __carry_out_drill | default(__carry_out_run, true) }}"
    state: begun
    scenario: "{{ dsm_scenario | default((carry_out_goal.goal == 'rehearse') | ternary('rehearsal', 'failover'), true) }}"
    node: "{{ carry_out_plan.host.node }}"
    name: "{{ dsm_service_name | default('', true) }}"
    operator: "{{ awx_user_name | default(tower_user_name | default(lookup('ansible.builtin.env', 'USER'), true), true) }}"
    job: "{{ awx_job_id | default(tower_job_id | default('', true), true) | string }}"
    version: "{{ carry_out_plan.host.release }}"
    production: "{{ carry_out_plan.production.described }}"
    objects: "{{ (carry_out_canary | default({})).objects | default(omit, true) }}"
    configs: "{{ __carry_out_configs.results | default([]) }}"
    target_data_loss: "{{ dsm_target_data_loss | default(omit, true) }}"
    target_recovery_time: "{{ dsm_target_recovery_time | default(omit, true) }}"
  delegate_to: "{{ carry_out_store }}"
  # A recovery continues even if it cannot be recorded.
  failed_when: false
  ignore_unreachable: true
  when: carry_out_plan.log.cluster_id is defined
  register: carry_out_begun
