# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The values in carry_out_plan.opening are OpeningTasks (plugins/plugin_utils/_jobs/steps/opening_tasks.py).
- name: Record what must be known even if the run is refused
  ansible.builtin.include_tasks: "{{ __carry_out_part }}.yml"
  loop: "{{ carry_out_plan.opening.records }}"
  loop_control:
    loop_var: __carry_out_part

# The summary reads its data directly from the plan.
- name: Show the steps
  kmsops.fortanix_dsm.show:
    details: "{{ carry_out_plan.lines }}"
  no_log: false
  changed_when: carry_out_plan.opening.previews_changes
  when: carry_out_plan.opening.shows_steps

- name: Run the preflight checks
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.preflight
    rolespec_validate: false
  vars:
    __preflight_confirm: "{{ carry_out_plan.opening.confirmed }}"
    preflight_confirm_required: "{{ carry_out_plan.opening.confirm_required }}"
    preflight_allowed_hosts: "{{ carry_out_plan.opening.allowed_hosts }}"
    preflight_standby: "{{ carry_out_plan.opening.standby }}"
    preflight_checks: "{{ carry_out_plan.opening.checks }}"
    preflight_dsm_version: "{{ carry_out_plan.production.version }}"
    preflight_production_nodes: "{{ carry_out_plan.opening.production_nodes }}"
    preflight_datacenter: "{{ carry_out_plan.opening.datacenter }}"
    preflight_store_datacenter: "{{ carry_out_plan.opening.store_datacenter }}"
    preflight_notes: "{{ carry_out_plan.opening.notes }}"
    preflight_reasons: "{{ carry_out_plan.refusals }}"

- name: Carry out the steps
  when: not __dsm_call.is_preview
  block:
    - name: Remove what earlier runs have left
      ansible.builtin.include_tasks: "{{ __carry_out_part }}.yml"
      loop: "{{ carry_out_plan.opening.housekeeping }}"
      loop_control:
        loop_var: __carry_out_part

    # A condition on the block would apply to every task in it, and would skip the refusal of a later plan that has no steps.
    - name: Carry out the first step
      ansible.builtin.include_tasks: next_round.yml
      when:
        - carry_out_plan.steps | length > 0
        - inventory_hostname | kmsops.fortanix_dsm._may_change
  rescue:
    # A rehearsal ends when the host is clean again.
    - name: Record the failure
      ansible.builtin.include_tasks:
        file: "{{ __carry_out_settings.cleans_up | ternary('record/record_failure', 'end_report') }}.yml"
      when: carry_out_record.open_id | length > 0
      vars:
        carry_out_problem: "{{ __carry_out_failure.msg }}"

    - name: Record the duration of a run that failed after the key check
      ansible.builtin.include_tasks: record/record_run_time.yml
      when: __carry_out_settings.admits_clients

    # A rehearsal cleans up first.
    - name: Check the site's state after the failure
      ansible.builtin.include_tasks: observe/outlook.yml
      when: not __carry_out_settings.cleans_up or carry_out_goal.ended | default(false)
      vars:
        __carry_out_has_changed: true

    - name: Report the step's error
      kmsops.fortanix_dsm.refuse:
        after: ["{{ __carry_out_failure }}"]
      no_log: false
      when: not __dsm_awaits_approval
  always:
    - name: Write the report for a recovery that is not yet recorded as serving clients
      ansible.builtin.include_tasks: record/write_report_page.yml
      when:
        - __carry_out_settings.admits_clients
        - carry_out_record.has_ended
        - __carry_out_served.drill is not defined
      vars:
        __carry_out_document: "{{ carry_out_reported.drill }}"

    - name: Write the reports of interrupted rehearsals
      ansible.builtin.include_tasks: record/report_interruptions.yml
      when:
        - __carry_out_settings.report_directory | length > 0
        - carry_out_plan.done | default([]) | length > 0
        - carry_out_plan.log.cluster_id is defined
