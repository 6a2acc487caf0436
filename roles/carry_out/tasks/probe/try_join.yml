# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check that the host can join
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.join_node
    tasks_from: check.yml
  vars:
    join_node_host: "{{ carry_out_plan.probes.join.host }}"
    join_node_member: "{{ carry_out_plan.probes.join.member }}"
    join_node_peer: "{{ carry_out_plan.probes.join.peer }}"
    join_node_members: "{{ carry_out_plan.probes.join.members }}"
    join_node_version: "{{ carry_out_plan.probes.join.version }}"
    join_node_guest: "{{ carry_out_plan.probes.join.is_guest }}"
