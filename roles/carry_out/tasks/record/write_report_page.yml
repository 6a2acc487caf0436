# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Writes the HTML report for __carry_out_document. A recovery continues even if this fails.
- name: Write the rehearsal or recovery report  # noqa: ignore-errors
  when: __carry_out_settings.report_directory | length > 0
  delegate_to: "{{ __carry_out_settings.report_host }}"
  become: "{{ __carry_out_settings.report_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  ignore_errors: "{{ not __carry_out_settings.is_rehearsal }}"
  ignore_unreachable: "{{ not __carry_out_settings.is_rehearsal }}"
  any_errors_fatal: false
  block:
    - name: Create the report directory
      ansible.builtin.file:
        path: "{{ __carry_out_settings.report_directory }}"
        state: directory
        mode: '0755'

    - name: Write the report
      kmsops.fortanix_dsm.report_page:
        document: "{{ __carry_out_document }}"
        path: "{{ __carry_out_settings.report_directory }}/{{ __carry_out_document.id }}.html"
        log: {signed_by: "{{ 'dsm_evidence_key' | kmsops.fortanix_dsm._setting | basename }}"}
      register: carry_out_page

- name: Sign the report
  ansible.builtin.import_tasks: sign_report_page.yml
  vars:
    __carry_out_checksums: "{{ carry_out_page.checksums | default({}) }}"

- name: Warn that the report could not be written
  kmsops.fortanix_dsm.show:
    warning: >-
      The report could not be written to {{ __carry_out_settings.report_directory }} on {{ __carry_out_settings.report_host }}.
      The run is recorded in the store.
  no_log: false
  when:
    - carry_out_page is not skipped
    - carry_out_page.checksums is not defined
