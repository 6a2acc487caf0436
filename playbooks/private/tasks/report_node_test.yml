# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Fail if the test failed
  ansible.builtin.fail:
    msg: "{{ ([__dsm_test_problem] + carry_out_blocked | default([])) | join('\n') }}"
  no_log: false
  when: __dsm_test_problem is defined

- name: Report
  when: not ansible_check_mode
  vars:
    __dsm_findings: "{{ carry_out_blocked | default([]) + __dsm_appliance_report.summary }}"
  block:
    - name: Compare the answers with the guesses
      ansible.builtin.set_fact:
        __dsm_appliance_report: >-
          {{ carry_out_inspected | kmsops.fortanix_dsm._build_test_report(
               inventory_hostname, hostvars[inventory_hostname], carry_out_created.seconds) }}

    - name: Write the answers to a file
      ansible.builtin.import_tasks: write_answers.yml

    - name: Fail if a guess does not hold
      ansible.builtin.fail:
        msg: "{{ ([__dsm_verdict] + __dsm_findings + __dsm_appliance_report.to_paste + __dsm_answers_told) | join('\n') }}"
      no_log: false
      when: not __dsm_appliance_report.holds
      vars:
        __dsm_verdict: >-
          APPLIANCE_DIFFERS: {{ inventory_hostname }} was reset, and production was not touched. What to do: correct what differs, then
          run this again.

    - name: Show the result
      kmsops.fortanix_dsm.show:
        answer: >-
          {{ ['Passed on ' ~ inventory_hostname ~ ': create and reset work, and the node is empty again.']
             + __dsm_findings + __dsm_answers_told }}
      no_log: false
