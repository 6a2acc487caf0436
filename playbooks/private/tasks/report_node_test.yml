# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Fail if the test failed
  kmsops.fortanix_dsm.refuse:
    after: ["{{ __dsm_test_problem }}"]
    notes: "{{ carry_out_blocked | default([]) }}"
  no_log: false
  when: __dsm_test_problem is defined

- name: Report the findings
  when: not ansible_check_mode
  block:
    - name: Compare the findings with the assumptions
      kmsops.fortanix_dsm.appliance_report:
        tested: "{{ carry_out_inspected }}"
        created_in: "{{ carry_out_created.seconds }}"
        file_name: appliance-test.json
      register: __dsm_appliance_report

    - name: Write the answers to a file
      ansible.builtin.import_tasks: write_answers.yml

    - name: Show the findings
      kmsops.fortanix_dsm.show:
        result: "{{ __dsm_appliance_report.summary }}"
        warning: "{{ carry_out_blocked | default([]) }}"
        table: "{{ [] if __dsm_appliance_report.holds else __dsm_appliance_report.to_paste }}"
        report: "{{ __dsm_appliance_report.report }}"
        next: "{{ __dsm_appliance_report.next }}"
        severity: "{{ __dsm_appliance_report.holds | ternary('good', 'bad') }}"
      no_log: false

    - name: Fail if an assumption is wrong
      kmsops.fortanix_dsm.refuse:
        reasons:
          - code: APPLIANCE_DIFFERS
            message: "{{ inventory_hostname }} does not behave as expected. It was reset, and production was not modified"
            remedy: correct the settings that differ, then rerun this playbook
        is_refusal: false
      no_log: false
      when: not __dsm_appliance_report.holds
