# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is a NewMemberTasks.
# Does what join.yml would have done after the join, if its run had not stopped.
- name: Delete the join token
  ansible.builtin.import_tasks: delete_join_token.yml

- name: Label the node as a permanent member
  kmsops.fortanix_dsm.generation_label:
    adopted: ["{{ __carry_out_step.node }}"]
  delegate_to: "{{ __carry_out_step.member }}"
  when: __carry_out_step.is_permanent

- name: Record the new member
  ansible.builtin.import_tasks: ../record/append_event.yml
  vars:
    __carry_out_event: "{{ __carry_out_step.event }}"
