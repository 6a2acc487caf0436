# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The summary takes the result from the plan itself.
- name: Show the result
  kmsops.fortanix_dsm.show:
    details: "{{ carry_out_plan.answer }}"
  no_log: false
  when: not __dsm_awaits_approval

- name: Sign this run's events
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.evidence
  vars:
    evidence_store: "{{ __dsm_store }}"
    evidence_required: false
  when:
    - "'dsm_evidence_key' | kmsops.fortanix_dsm._setting | length > 0"
    - carry_out_plan.done | length > 0
