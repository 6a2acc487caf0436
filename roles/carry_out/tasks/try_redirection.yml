# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Runs the client redirection task files in check mode, and adds the result to a finished rehearsal's record.
# Ansible does not run a rescue section for an unreachable host, so a failure is recorded in advance.
- name: Record the start of the redirection test
  kmsops.fortanix_dsm.drill:
    store: "{{ __carry_out_settings.store_path }}"
    cluster_id: "{{ carry_out_plan.log.cluster_id }}"
    id: "{{ carry_out_reported.drill.id }}"
    state: redirected
    problem: the run ended during the test, perhaps because a host was unreachable.
    findings: {warnings: [], untried: [], ttl: 0, checksums: "{{ carry_out_plan.around.redirections }}"}
  delegate_to: "{{ __carry_out_settings.store_host }}"

- name: Note that the test has begun, in case a task file ends the play
  kmsops.fortanix_dsm.goal_check:
    remaining: Finish the test of client redirection
  no_log: false

- name: Test the redirection without moving any clients
  block:
    - name: Fail if a task file cannot run on this controller
      kmsops.fortanix_dsm.redirection_trial:
        nodes: "{{ carry_out_plan.around.redirection }}"
        service_name: "{{ __carry_out_settings.service_name }}"
      no_log: false
      register: __carry_out_trial

    - name: Report the steps that a rehearsal cannot test
      ansible.builtin.import_tasks: redirect/redirect_findings.yml
      vars:
        __carry_out_found_now: "{{ __carry_out_trial.untested }}"

    - name: Include each task file in check mode
      ansible.builtin.include_tasks:
        file: "{{ __carry_out_task_file }}"
        apply:
          delegate_to: localhost
          become: "{{ lookup('kmsops.fortanix_dsm.delegate') | kmsops.fortanix_dsm._become(hostvars) }}"
          vars: {ansible_become: null}
          any_errors_fatal: false
          check_mode: true
      loop: "{{ __carry_out_trial.site_steps | map(attribute='file') | list }}"
      loop_control:
        loop_var: __carry_out_task_file
        index_var: __carry_out_number
      vars:
        __carry_out_site_step: "{{ __carry_out_trial.site_steps[__carry_out_number] }}"
        dsm_step: >-  # noqa: var-naming
          {{ __carry_out_trial.for_tasks | combine({'settings': __carry_out_steps_of_service[__carry_out_site_step.number].settings | default({}, true)}) }}

    - name: Run the notified handlers in check mode
      ansible.builtin.meta: flush_handlers
  rescue:
    - name: Save why the redirection would fail
      kmsops.fortanix_dsm.step_failure:
        purpose: redirection test
      no_log: false
      register: __carry_out_trial_failure

- name: Note that the test has finished
  kmsops.fortanix_dsm.goal_check:
    remaining: ''
  no_log: false

- name: Record whether the redirection would work
  kmsops.fortanix_dsm.drill:
    store: "{{ __carry_out_settings.store_path }}"
    cluster_id: "{{ carry_out_plan.log.cluster_id }}"
    id: "{{ carry_out_reported.drill.id }}"
    state: redirected
    problem: "{{ __carry_out_trial_failure.recorded }}"
    findings:
      warnings: "{{ __carry_out_findings.recorded.warnings }}"
      untried: "{{ __carry_out_findings.recorded.untried }}"
      ttl: "{{ __carry_out_findings.recorded.ttl }}"
      checksums: "{{ carry_out_plan.around.redirections }}"
  delegate_to: "{{ __carry_out_settings.store_host }}"
  register: carry_out_reported

- name: Update the report
  ansible.builtin.import_tasks: record/write_report_page.yml
  vars:
    __carry_out_document: "{{ carry_out_reported.drill }}"

- name: Fail if the redirection would fail
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ __carry_out_trial_failure.reasons }}"
    is_refusal: false
  no_log: false
  when: __carry_out_trial_failure.reasons | length > 0

- name: Show that the redirection would work
  kmsops.fortanix_dsm.show:
    note: Client redirection was tested successfully, without moving any clients.
  no_log: false
