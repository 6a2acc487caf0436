# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Write the page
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
