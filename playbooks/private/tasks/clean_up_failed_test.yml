# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Sets the fact __dsm_test_problem. The block around it has the options of role carry_out.
- name: Save why the test failed
  ansible.builtin.set_fact:
    __dsm_test_problem: "{{ ansible_failed_result.msg | default(ansible_failed_task.name) }}"

- name: Clean up after the failure
  when: carry_out_plan.done | default([]) | length > 0 or carry_out_created is defined
  block:
    - name: Wipe the node and lift its isolation
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.carry_out
        rolespec_validate: false
  rescue:
    - name: Save that the node stays isolated
      ansible.builtin.set_fact:
        __dsm_test_problem: >-
          {{ __dsm_test_problem }}
          ISOLATION_STAYS: {{ inventory_hostname }} stays isolated, because it could not be wiped:
          {{ ansible_failed_result.msg | default(ansible_failed_task.name) }} When that is repaired, run test_dr_node again, which
          cleans up first.
