# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is a RecordMembersTasks.
- name: Record production and its members
  ansible.builtin.import_tasks: ../record/append_event.yml
  vars:
    __carry_out_event: "{{ __carry_out_step.event }}"

- name: Label the nodes with the cluster's generation
  kmsops.fortanix_dsm.generation_label:
    generations: "{{ carry_out_log.folded.generations }}"
    guests: "{{ carry_out_log.folded.guests }}"
  delegate_to: "{{ __carry_out_step.member }}"
  when: carry_out_log.folded is defined
