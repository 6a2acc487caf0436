# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Sets the fact __dsm_test_problem. The enclosing block supplies the options for the carry_out role.
- name: Record why the test failed
  ansible.builtin.set_fact:
    __dsm_test_problem: "{{ ansible_failed_result | kmsops.fortanix_dsm._read_step_failure(ansible_failed_task | default({})) }}"

- name: Clean up after the failure
  when: carry_out_plan.done | default([]) | length > 0 or carry_out_created | default({}) | length > 0
  block:
    - name: Wipe the node and remove its network isolation
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.carry_out
        rolespec_validate: false
  rescue:
    - name: Record that the node remains isolated
      ansible.builtin.set_fact:
        __dsm_test_problem: "{{ [__dsm_isolation_stays] | kmsops.fortanix_dsm._build_refusal_result(after=__dsm_failures, is_refusal=false) }}"
      vars:
        __dsm_failures:
          - "{{ __dsm_test_problem }}"
          - "{{ ansible_failed_result | kmsops.fortanix_dsm._read_step_failure(ansible_failed_task | default({})) }}"
        __dsm_isolation_stays:
          code: ISOLATION_STAYS
          message: "{{ inventory_hostname }} remains isolated because it could not be wiped"
          ways: [{text: "correct the cause, then rerun test_dr_node, which will clean up first", command: {playbook: THIS_RUN}}]
