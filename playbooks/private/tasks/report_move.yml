# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Show the result
  kmsops.fortanix_dsm.show:
    answer: "{{ carry_out_plan.answer }}"
  no_log: false

- name: List what is done, and what is left until production is protected again
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.readiness
    tasks_from: protection.yml
  vars:
    readiness_store: "{{ __dsm_store }}"
    readiness_store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(__dsm_store) }}"
    readiness_cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting(__dsm_store) | string }}"
    __readiness_planned: "{{ carry_out_plan }}"
  when: not ansible_check_mode and carry_out_plan.around.facts.members | difference(__dsm_destination.hosts) | length == 0

- name: Sign the events of this run
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.evidence
  vars:
    evidence_store: "{{ __dsm_store }}"
    evidence_required: false
  when:
    - "'dsm_evidence_key' | kmsops.fortanix_dsm._setting | length > 0"
    - carry_out_plan.done | length > 0
