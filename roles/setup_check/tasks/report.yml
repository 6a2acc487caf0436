# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Show the result
  kmsops.fortanix_dsm.setup_report:
  no_log: false
  run_once: true
  register: __setup_check_report

- name: Fail if the setup has problems
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ __setup_check_report.reasons }}"
    accepted: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting }}"
  no_log: false
  when: __setup_check_report.reasons | length > 0
  run_once: true
