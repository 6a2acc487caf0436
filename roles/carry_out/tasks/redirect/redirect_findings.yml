# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Saves and shows __carry_out_found_now, the findings of a client redirection step.
- name: Show the redirection findings
  kmsops.fortanix_dsm.redirect_findings:
    earlier: "{{ __carry_out_findings.by_step | default({}) }}"
    step: "{{ __carry_out_site_step.number | default('all') | string }}"
    found: "{{ __carry_out_found_now }}"
  no_log: false
  register: __carry_out_findings
