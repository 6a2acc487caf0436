# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Runs the client redirection task files in check mode, and adds the result to a finished rehearsal's record.
# Ansible does not run a rescue section for an unreachable host, so a failure is recorded in advance.
- name: Record the start of the redirection test
  kmsops.fortanix_dsm.drill: &record
    store: "{{ __carry_out_store_path }}"
    cluster_id: "{{ carry_out_plan.log.cluster_id }}"
    id: "{{ carry_out_reported.drill.id }}"
    state: redirected
    problem: "{{ __carry_out_trial_record }}"
    findings:
      warnings: "{{ __carry_out_all_findings.warnings | kmsops.fortanix_dsm._format_reasons }}"
      untried: "{{ __carry_out_all_findings.untried }}"
      ttl: "{{ __carry_out_all_findings.ttl }}"
      checksums: "{{ carry_out_plan.around.redirections }}"
  delegate_to: "{{ __carry_out_store_host }}"

- name: Note that the test has begun, in case a task file ends the play
  kmsops.fortanix_dsm.goal_check:
    remaining: Finish the test of client redirection
  no_log: false

- name: Test the redirection without moving any clients
  block:
    - name: Fail if a task file cannot run on this controller
      kmsops.fortanix_dsm.refuse:
        reasons: "{{ __carry_out_unusable }}"
      no_log: false
      when: __carry_out_unusable | length > 0
      vars:
        __carry_out_unusable: "{{ __carry_out_automatic_steps | kmsops.fortanix_dsm._check_redirect_steps(__carry_out_inventories) }}"

    - name: Report the steps that a rehearsal cannot test
      ansible.builtin.include_tasks: redirect/redirect_findings.yml
      vars:
        __carry_out_found_now: "{{ __carry_out_steps_of_service | kmsops.fortanix_dsm._list_unrehearsed_steps(__carry_out_inventories) }}"

    - name: Include each task file in check mode
      ansible.builtin.include_tasks:
        file: "{{ __carry_out_task_file }}"
        apply:
          delegate_to: localhost
          become: "{{ lookup('kmsops.fortanix_dsm.delegate') | kmsops.fortanix_dsm._become(hostvars) }}"
          vars: {ansible_become: null}
          any_errors_fatal: false
          check_mode: true
      loop: "{{ __carry_out_automatic_steps | map(attribute='tasks') | map('kmsops.fortanix_dsm._find_task_file', __carry_out_inventories) | list }}"
      loop_control:
        loop_var: __carry_out_task_file
        index_var: __carry_out_number
      vars:
        __carry_out_site_step: "{{ __carry_out_automatic_steps[__carry_out_number] }}"
        dsm_step: "{{ __carry_out_for_tasks | combine(carry_out_plan.around.redirection, {'trial': true}) }}"  # noqa: var-naming

    - name: Run the notified handlers in check mode
      ansible.builtin.meta: flush_handlers

    - name: Remember that the redirection would work
      ansible.builtin.set_fact:
        __carry_out_trial_problem: ''
        __carry_out_trial_record: ''
  rescue:
    - name: Save why the redirection would fail
      ansible.builtin.set_fact:
        __carry_out_trial_problem: "{{ __carry_out_failed_task }}"
        __carry_out_trial_fixes: "{{ __carry_out_task_fixes }}"
        # A task's output may contain secrets, and records are shared.
        __carry_out_trial_record: "the task '{{ (ansible_failed_task | default({})).name | default('without a name', true) }}' has failed"

- name: Note that the test has finished
  kmsops.fortanix_dsm.goal_check:
    remaining: ''
  no_log: false

- name: Record whether the redirection would work
  kmsops.fortanix_dsm.drill: *record
  delegate_to: "{{ __carry_out_store_host }}"
  register: carry_out_reported

- name: Update the report
  ansible.builtin.import_tasks: record/write_report_page.yml
  vars:
    __carry_out_document: "{{ carry_out_reported.drill }}"

- name: Fail if the redirection would fail
  kmsops.fortanix_dsm.refuse:
    reasons:
      - code: REDIRECT_FAILED
        message: >-
          the keys decrypt on {{ inventory_hostname }}, but a failover could not redirect clients: {{ __carry_out_trial_problem }}
          No clients were moved
        ways: "{{ __carry_out_trial_fixes + [__carry_out_then_rerun] }}"
    is_refusal: false
  no_log: false
  when: __carry_out_trial_problem | length > 0

- name: Show that the redirection would work
  kmsops.fortanix_dsm.show:
    note: Client redirection was tested successfully, without moving any clients.
  no_log: false
