# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is a JoinTasks.
- name: Join the node to the cluster
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.join_node
    rolespec_validate: false
  vars:
    join_node_host: "{{ __carry_out_step.host }}"
    join_node_member: "{{ __carry_out_step.member }}"
    join_node_peer: "{{ __carry_out_step.peer }}"
    join_node_members: "{{ __carry_out_step.members }}"
    __join_node_name: "{{ __carry_out_step.node }}"
    join_node_datacenter: "{{ __carry_out_step.datacenter }}"
    join_node_version: "{{ __carry_out_step.version }}"
    join_node_down: "{{ __carry_out_step.down }}"
    join_node_trial: "{{ __carry_out_step.marker }}"
    join_node_guest: "{{ __carry_out_step.is_guest }}"
    join_node_serving: "{{ __carry_out_step.waits_for_pods }}"
    join_node_timeout: "{{ __carry_out_step.timeout }}"
    join_node_accept: "{{ __carry_out_step.accept }}"

- name: Label the node as a permanent member
  kmsops.fortanix_dsm.generation_label:
    adopted: ["{{ __carry_out_step.node }}"]
  delegate_to: "{{ __carry_out_step.member }}"
  when: __carry_out_step.is_permanent

- name: Record the new member
  ansible.builtin.import_tasks: ../record/append_event.yml
  vars:
    __carry_out_event: "{{ __carry_out_step.event | kmsops.fortanix_dsm._complete_event(join_node_result) }}"
  when: __carry_out_step.event | length > 0
