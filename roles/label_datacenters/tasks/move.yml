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
    accept: "{{ __label_datacenters_checked_accept }}"
  delegate_to: "{{ witnesses_member }}"
  vars:
    __dsm_node_options: true

- name: Move the database
  block:
    - name: Run the commands that move the database
      kmsops.fortanix_dsm.lenient_command:
        argv: "{{ __label_datacenters_step.argv }}"
      loop: "{{ __label_datacenters_move.steps }}"
      loop_control:
        loop_var: __label_datacenters_step
      delegate_to: "{{ witnesses_member }}"
      changed_when: true
      # Any argument may be a secret.
      no_log: true
  rescue:
    - name: Fail because a relabel command failed
      ansible.builtin.fail:
        msg: >-
          COMMAND_FAILED: a step in dsm_relabel_steps failed for {{ __label_datacenters_move.node }}.
          {{ ansible_failed_result | kmsops.fortanix_dsm._describe_failed_commands(__label_datacenters_move.steps) }}
          Fix: correct the cause, then rerun.
      no_log: false

- name: Wait until all nodes are healthy after the move
  ansible.builtin.include_tasks:
    file: whole.yml
  when: __label_datacenters_move.wait_after
