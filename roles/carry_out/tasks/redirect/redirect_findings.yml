# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Keeps and shows __carry_out_found_now, the findings of a step that redirects clients.
# The summary has only the last message of a task, so that names those of all steps.
- name: Save what the step leaves open
  ansible.builtin.set_fact:
    __carry_out_findings: "{{ __carry_out_findings | default({}) | combine({__carry_out_number | default('all') | string: __carry_out_found_now}) }}"

- name: Show what the redirection leaves open
  kmsops.fortanix_dsm.show:
    warning: "{{ __carry_out_all_findings.warnings }}"
    note: "{{ __carry_out_all_findings.untried | map('regex_replace', '^(.+)$', 'Not tested: \\1.') | list }}"
  no_log: false
  vars:
    __carry_out_all_findings: "{{ __carry_out_findings | kmsops.fortanix_dsm._merge_findings }}"
