# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Shows and writes the report in __dsm_appliance_report.
- name: List the assumptions that could not be verified
  kmsops.fortanix_dsm.show:
    details: "{{ __dsm_appliance_report.details }}"
  no_log: false

- name: Write the answers file
  when: not ansible_check_mode
  delegate_to: "{{ 'dsm_control_host' | kmsops.fortanix_dsm._setting }}"
  become: false
  vars:
    ansible_become: false
  block:
    - name: Create the directory for reports
      ansible.builtin.file:
        path: "{{ __dsm_appliance_report.path | dirname }}"
        state: directory
        mode: '0755'
      when: "'dsm_report_directory' | kmsops.fortanix_dsm._setting | length > 0"

    - name: Write the answers
      ansible.builtin.copy:
        content: "{{ __dsm_appliance_report.file }}"
        dest: "{{ __dsm_appliance_report.path }}"
        mode: '0600'
      diff: false
