# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Requires carry_out_problem, which may be empty.
- name: Record the result
  ansible.builtin.import_tasks: record/begin_or_end_report.yml

- name: Show the result
  kmsops.fortanix_dsm.show:
    result: "{{ omit if __carry_out_plan_tells_result else carry_out_reported.drill.sentence }}"
    is_lasting: true
    details: "{{ carry_out_reported.drill.sentence if __carry_out_plan_tells_result else omit }}"
  no_log: false
  vars:
    __carry_out_plan_tells_result: "{{ __carry_out_traits.is_failover and carry_out_reported.drill.result == 'passed' }}"
    __dsm_details_are_extra: true
  when: carry_out_reported.drill.ended | default('', true) | length > 0

# Clients must not wait for the report, so a run that redirects them writes it afterwards.
- name: Write the rehearsal or recovery report
  ansible.builtin.include_tasks: record/write_report_page.yml
  when:
    - carry_out_reported.drill.ended | default('', true) | length > 0
    - carry_out_goal.goal != 'open'
  vars:
    __carry_out_document: "{{ carry_out_reported.drill }}"
