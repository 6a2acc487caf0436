# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Show the result
  kmsops.fortanix_dsm.show:
    msg: "{{ __setup_check_report.told }}"
  run_once: true
  when: __setup_check_report.told | length > 0

- name: Fail if the setup has problems
  ansible.builtin.fail:
    msg: "{{ __setup_check_report.reasons | kmsops.fortanix_dsm.dsm_sentences('dsm_accept' | kmsops.fortanix_dsm._setting) | join('\n') }}"
  when: __setup_check_report.reasons | length > 0
  run_once: true
