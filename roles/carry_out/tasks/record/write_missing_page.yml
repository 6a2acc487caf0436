# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Writes and signs the HTML report for __carry_out_document, unless it exists.
- name: Write the report of an interrupted rehearsal
  delegate_to: "{{ __carry_out_settings.report_host }}"
  become: "{{ __carry_out_settings.report_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars:
    ansible_become: null
    __carry_out_page_path: "{{ __carry_out_settings.report_directory }}/{{ __carry_out_document.id }}.html"
  ignore_unreachable: true
  any_errors_fatal: false
  block:
    - name: Create the report directory
      ansible.builtin.file:
        path: "{{ __carry_out_settings.report_directory }}"
        state: directory
        mode: '0755'
      failed_when: false

    - name: Look for the report
      ansible.builtin.stat:
        path: "{{ __carry_out_page_path }}"
        get_checksum: false
        get_attributes: false
        get_mime: false
      failed_when: false
      register: __carry_out_old_page

    - name: Write the missing report
      kmsops.fortanix_dsm.report_page:
        document: "{{ __carry_out_document }}"
        path: "{{ __carry_out_page_path }}"
        log: {signed_by: "{{ 'dsm_evidence_key' | kmsops.fortanix_dsm._setting | basename }}"}
      failed_when: false
      when: not __carry_out_old_page.stat.exists | default(true)
      register: __carry_out_missing_page

- name: Sign the report
  ansible.builtin.import_tasks: sign_report_page.yml
  vars:
    __carry_out_checksums: "{{ __carry_out_missing_page.checksums | default({}) }}"
