# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Sign this run's events and report, even after a failure
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.evidence
  vars:
    evidence_store: "{{ __dsm_store }}"
    evidence_checksums: "{{ (carry_out_page | default({})).checksums | default({}) }}"
    # A recovery continues even if it cannot be signed.
    evidence_required: false
    __evidence_store_may_be_down: true
  when:
    - "'dsm_evidence_key' | kmsops.fortanix_dsm._setting | length > 0"
    - not ansible_check_mode
