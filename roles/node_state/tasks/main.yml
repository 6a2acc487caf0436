# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Ask all hosts, and plan what each playbook would do with the node
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.carry_out
  vars:
    carry_out_entry: node_state
    carry_out_goal: {goal: status}
    carry_out_hosts: "{{ (node_state_members + [inventory_hostname]) | unique }}"

- name: Fail if the node does not respond
  ansible.builtin.fail:
    msg: "{{ carry_out_plan.state.reasons.prepare | kmsops.fortanix_dsm.dsm_sentences | join('\n') }}"
  when:
    - node_state_must_respond | bool
    - carry_out_plan.state.kind == 'unknown'

- name: Save the state of the node
  ansible.builtin.set_fact:
    node_state_found: "{{ carry_out_plan.state }}"
