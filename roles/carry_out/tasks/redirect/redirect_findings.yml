# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Saves and shows __carry_out_found_now, the findings of a client redirection step.
# The summary keeps only a task's last message, so that message includes the findings of every step.
- name: Save the step's findings
  ansible.builtin.set_fact:
    __carry_out_findings: "{{ __carry_out_findings | default({}) | combine({__carry_out_number | default('all') | string: __carry_out_found_now}) }}"

- name: Show the redirection findings
  kmsops.fortanix_dsm.show:
    warning: "{{ __carry_out_all_findings.warnings }}"
    note: "{{ __carry_out_all_findings.untried | map('regex_replace', '^(.+)$', 'Not tested: \\1.') | list }}"
  no_log: false
