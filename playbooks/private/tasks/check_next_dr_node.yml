# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Observe the site
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.carry_out
    rolespec_validate: false
  vars:
    carry_out_entry: dr_node
    carry_out_goal: {goal: status, host: ''}

- name: Run the checks of prepare_dr_node
  ansible.builtin.import_tasks: check_plan.yml
  vars:
    __dsm_checked_playbook: prepare_dr_node
    carry_out_entry: dr_node
    carry_out_goal: {goal: prepare, also_dead: "{{ __dsm_dead }}"}

- name: Run the checks of test_dr_node, unless the node is prepared
  ansible.builtin.include_tasks: check_plan.yml
  vars:
    __dsm_checked_playbook: test_dr_node
    carry_out_goal: {goal: test_node}
  when: not carry_out_plan.reached and inventory_hostname | kmsops.fortanix_dsm._read_reported_fingerprint | length == 0

- name: Record that the checks have finished
  kmsops.fortanix_dsm.next_checks:
    finished: dr_node
