# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Needs __dsm_planned from plan.yml.
- name: Stop if a check has failed
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ __dsm_planned.refusals }}"
    accepted: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting }}"
  no_log: false
  when: __dsm_planned.refusals | length > 0

- name: Show the steps
  kmsops.fortanix_dsm.show:
    plan: "{{ __dsm_planned.lines }}"
  no_log: false
  when: __dsm_call.is_preview and __dsm_planned.steps | length > 0
