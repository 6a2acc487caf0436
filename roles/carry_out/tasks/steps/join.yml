# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Join the node to the cluster
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.join_node
    rolespec_validate: false
  vars:
    join_node_host: "{{ __carry_out_step.host }}"
    join_node_member: "{{ __carry_out_step.member }}"
    join_node_peer: "{{ __carry_out_step.peer }}"
    join_node_members: "{{ __carry_out_step.nodes }}"
    __join_node_name: "{{ __carry_out_step.node }}"
    join_node_datacenter: "{{ __carry_out_step.datacenter }}"
    join_node_version: "{{ __carry_out_step.version }}"
    join_node_down: "{{ __carry_out_step.down }}"
    join_node_trial: "{{ __carry_out_step.marker }}"
    join_node_guest: "{{ __carry_out_step.name == 'join_as_guest' }}"
    join_node_serving: "{{ carry_out_goal.goal != 'move' }}"
    join_node_timeout: "{{ carry_out_join_timeout }}"
    join_node_accept: "{{ __carry_out_accept_in_step }}"

- name: Label the node as a permanent member
  kmsops.fortanix_dsm.generation_label:
    adopted: ["{{ __carry_out_step.node }}"]
  delegate_to: "{{ __carry_out_step.member }}"
  when: __carry_out_step.name == 'join' and not __carry_out_rehearses
  vars: {__dsm_node_options: true}

# The event would make the node a member of production. A rehearsal's joins are in its own record.
- name: Record the new member
  ansible.builtin.import_tasks: ../record/append_event.yml
  when: not __carry_out_rehearses
  vars:
    __carry_out_event:
      # A node that joins only to be prepared as a DR node will leave again.
      kind: "{{ (__carry_out_step.name == 'join_as_guest') | ternary('joined', 'expanded') }}"
      data: "{{ __carry_out_joined | combine(__carry_out_step.for_event) }}"
    __carry_out_joined:
      joined_at: "{{ join_node_result.joined_at }}"
      version: "{{ join_node_result.version | default('', true) }}"
      platform_id: "{{ __carry_out_step.machine }}"
      addresses: "{{ join_node_result.addresses }}"
      host_id: "{{ join_node_result.host_id }}"
