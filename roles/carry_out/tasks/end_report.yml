# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Ends the record of a rehearsal or recovery. Requires carry_out_problem, which may be empty.
- name: Record the result, unless the store has been lost
  when: carry_out_plan.log.cluster_id is defined
  block:
    - name: Read the checksums of production's configuration
      ansible.builtin.import_tasks: record/read_configs.yml

    - name: Summarise the results of the steps
      kmsops.fortanix_dsm.record_result:
        settings: "{{ __carry_out_settings }}"
        problem: "{{ carry_out_problem }}"
        has_reached_goal: "{{ carry_out_plan.reached }}"
        proof: "{{ carry_out_proof }}"
        created: "{{ carry_out_created }}"
        restored: "{{ __carry_out_restored }}"
        wiped: "{{ __carry_out_wiped }}"
      register: __carry_out_result

- name: Record the result of the rehearsal or recovery
  kmsops.fortanix_dsm.drill:
    store: "{{ __carry_out_settings.store_path }}"
    cluster_id: "{{ carry_out_plan.log.cluster_id }}"
    id: "{{ carry_out_record.open_id }}"
    state: ended
    version: "{{ carry_out_plan.record.version }}"
    disaster_at: "{{ carry_out_plan.record.disaster_at }}"
    production: "{{ carry_out_plan.record.production }}"
    configs: "{{ __carry_out_configs.results }}"
    objects: "{{ carry_out_proof.objects | default(omit, true) }}"
    problem: "{{ __carry_out_result.problem }}"
    proved: "{{ __carry_out_result.proved }}"
    not_proved: [that clients reach the recovery]
    isolation: "{{ __carry_out_result.isolation }}"
    wipe: "{{ __carry_out_result.wipe }}"
    settings:
      host: "{{ inventory_hostname }}"
      digests: "{{ carry_out_plan.around.rehearsed[inventory_hostname] | default({}) }}"
    scope: "{{ carry_out_plan.record.scope }}"
    run: "{{ carry_out_plan.record.timed_since | kmsops.fortanix_dsm._measure_run_time | default(omit, true) }}"
  delegate_to: "{{ __carry_out_settings.store_host }}"
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  when: carry_out_plan.log.cluster_id is defined
  register: carry_out_reported

- name: Show the result
  kmsops.fortanix_dsm.record_check:
    settings: "{{ __carry_out_settings }}"
    reported: "{{ carry_out_reported }}"
  no_log: false
  register: carry_out_record

# Clients must not wait for the report, so a run that redirects them writes it afterwards.
- name: Write the rehearsal or recovery report
  ansible.builtin.include_tasks: record/write_report_page.yml
  when: carry_out_record.has_ended and not __carry_out_settings.admits_clients
  vars:
    __carry_out_document: "{{ carry_out_reported.drill }}"
