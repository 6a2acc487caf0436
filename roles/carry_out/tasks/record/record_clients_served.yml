# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Ends the recovery record once a plan has found that clients use the restored cluster. Failures here never stop the run.
- name: Record the time until clients were served
  kmsops.fortanix_dsm.drill:
    store: "{{ __carry_out_settings.store_path }}"
    cluster_id: "{{ carry_out_plan.log.cluster_id }}"
    id: "{{ carry_out_plan.record.recovery_id }}"
    state: served
    disaster_at: "{{ carry_out_plan.record.disaster_at }}"
    # If this run has not completed any steps, an earlier run redirected the clients.
    run: >-
      {{ __carry_out_clients.run_time | default(__carry_out_settings.began | kmsops.fortanix_dsm._measure_run_time)
         if carry_out_plan.done | length > 0 else omit }}
    proved: "{{ carry_out_plan.record.proved }}"
  delegate_to: "{{ __carry_out_settings.store_host }}"
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  when: carry_out_plan.record.recovery_id | length > 0
  register: __carry_out_served

- name: Report the time until clients were served
  when: __carry_out_served.drill is defined
  block:
    - name: Show the result
      kmsops.fortanix_dsm.show:
        details: "{{ __carry_out_served.drill.served.sentence }}"
      no_log: false
      vars: {__dsm_details_are_extra: true}

    - name: Pass the time to the workflow report
      ansible.builtin.set_stats:
        data:
          __dsm_time_to_serve: "{{ __carry_out_served.drill.served.sentence }}"
        aggregate: false
      when: awx_workflow_job_id is defined or tower_workflow_job_id is defined

    - name: Write the recovery report
      ansible.builtin.include_tasks: record/write_report_page.yml
      when: __carry_out_settings.report_directory | length > 0
      vars:
        __carry_out_document: "{{ __carry_out_served.drill }}"
