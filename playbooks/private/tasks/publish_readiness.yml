# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Write the page
  when:
    - "'dsm_report_directory' | kmsops.fortanix_dsm._setting | length > 0"
    - readiness_found.report is defined
  delegate_to: "{{ 'dsm_control_host' | kmsops.fortanix_dsm._setting }}"
  become: "{{ 'dsm_control_host' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  block:
    - name: Create the directory for reports
      ansible.builtin.file:
        path: "{{ dsm_report_directory }}"
        state: directory
        mode: '0755'

    - name: Write the readiness page
      kmsops.fortanix_dsm.report_page:
        document: "{{ readiness_found.report }}"
        path: "{{ dsm_report_directory }}/readiness.html"
        log:
          signed_by: "{{ 'dsm_evidence_key' | kmsops.fortanix_dsm._setting | basename }}"
      register: __dsm_page

- name: Sign the page, and show the result even if signing fails
  block:
    - name: Sign the page
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.evidence
      vars:
        evidence_checksums: "{{ __dsm_page.checksums }}"
        __evidence_store_may_be_down: true
      when:
        - "'dsm_evidence_key' | kmsops.fortanix_dsm._setting | length > 0"
        - __dsm_page.checksums is defined
        - not ansible_check_mode
  always:
    - name: Pass the verdict on to the workflow
      ansible.builtin.set_stats:
        data:
          kmsops_readiness: "{{ readiness_found.report.verdict | default('not_ready') }}"

    - name: Show the result
      kmsops.fortanix_dsm.show:
        fields: >-
          {{ readiness_found | kmsops.fortanix_dsm._build_readiness_summary(
               __dsm_planned, 'recorded_production' | kmsops.fortanix_dsm._site) }}
        details: "{{ readiness_found.lines if ansible_verbosity else [] }}"
      no_log: false

- name: Fail if the verdict meets the dsm_fail_when threshold
  ansible.builtin.fail:
    msg: "{{ readiness_found.line }}"
  no_log: false
  when: readiness_found.fails
  vars: {__dsm_is_summarised: true}
