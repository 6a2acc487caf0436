# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check that the host can join
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.join_node
    tasks_from: check.yml
  vars:
    __carry_out_step: "{{ carry_out_plan.joins }}"
    join_node_host: "{{ __carry_out_step.host }}"
    join_node_member: "{{ __carry_out_step.member }}"
    join_node_peer: "{{ __carry_out_step.peer }}"
    join_node_members: "{{ __carry_out_step.nodes }}"
    join_node_version: "{{ __carry_out_step.version }}"
    join_node_guest: "{{ __carry_out_step.name == 'join_as_guest' }}"
