# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Write and sign the page, and show the result even if that fails
  block:
    - name: Write and sign the page
      ansible.builtin.include_tasks: write_readiness_page.yml
      when:
        - "'dsm_report_directory' | kmsops.fortanix_dsm._setting | length > 0"
        - readiness_found.report is defined
  always:
    - name: Pass the verdict on to the workflow
      ansible.builtin.set_stats:
        data:
          kmsops_readiness: "{{ readiness_found.report.verdict | default('not_ready') }}"

    - name: Show the result
      kmsops.fortanix_dsm.readiness_result:
        found: "{{ readiness_found }}"
      no_log: false

- name: Fail if the verdict meets the dsm_fail_when threshold
  ansible.builtin.fail:
    msg: "{{ readiness_found.line }}"
  no_log: false
  when: readiness_found.fails
  vars: {__dsm_is_summarised: true}
