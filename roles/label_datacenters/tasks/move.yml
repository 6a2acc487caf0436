# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Wait until all nodes are healthy before the move
  ansible.builtin.include_tasks:
    file: whole.yml
  when: __label_datacenters_move.wait_before

- name: Change the label of {{ __label_datacenters_move.node }}
  kmsops.fortanix_dsm.datacenter_label:
    labels: "{{ {__label_datacenters_move.node: __label_datacenters_move.datacenter} }}"
    accept: "{{ __label_datacenters_planned.accept }}"
  delegate_to: "{{ peer_query_member }}"

# A loop on the command itself would continue after a failure. The items are positions, because arguments may be secrets.
- name: Run the commands that move the database, until one fails
  ansible.builtin.include_tasks: run_step.yml
  loop: "{{ range(__label_datacenters_move.steps | length) | list }}"
  loop_control:
    loop_var: __label_datacenters_position

- name: Wait until all nodes are healthy after the move
  ansible.builtin.include_tasks:
    file: whole.yml
  when: __label_datacenters_move.wait_after
