# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Needs __carry_out_problem, which may be empty.
- name: Record the result
  ansible.builtin.import_tasks: report.yml

- name: Show the result
  kmsops.fortanix_dsm.show:
    outcome: "{{ carry_out_reported.drill.sentence }}"
  when: carry_out_reported.drill.ended | default('', true) | length > 0

- name: Write the page of the drill or recovery
  when:
    - __carry_out_report_directory | length > 0
    - carry_out_reported.drill.ended | default('', true) | length > 0
  delegate_to: "{{ carry_out_report_host }}"
  become: false
  block:
    - name: Create the directory for reports
      ansible.builtin.file:
        path: "{{ __carry_out_report_directory }}"
        state: directory
        mode: '0755'

    - name: Write the page
      kmsops.fortanix_dsm.report_page:
        document: "{{ carry_out_reported.drill }}"
        path: "{{ __carry_out_report_directory }}/{{ carry_out_reported.drill.id }}.html"
        # The playbook signs the page at the end of the run.
        log: {signed_by: "{{ 'dsm_evidence_key' | kmsops.fortanix_dsm._setting | basename }}"}
      register: carry_out_page
