# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the reasons, the remedy and the actions of each error
  ansible.builtin.assert:
    that:
      - item.answer.error_code is defined
      - item.answer.reasons | map(attribute='code') | unique | sort == item.codes | sort
      - item.answer.error_code in item.codes or item.answer.error_code == item.as | default('')
      - item.answer.reasons | rejectattr('message') | length == 0
      - item.answer.reasons | rejectattr('remedy') | length == 0
      - item.answer.remedy | length > 20
      - item.answer.changed == (item.tried | default(false))
      - item.answer.actions | length == (item.tried | default(false)) | ternary(1, 0)
      - "'Traceback' not in item.answer.msg"
    fail_msg: "{{ item.name }} was answered with {{ item.answer }}"
    success_msg: "{{ item.name }} -> {{ item.answer.msg }} Fix: {{ item.answer.remedy }}"
  loop: "{{ refusals }}"
  loop_control:
    label: "{{ item.name }}"
  # The story goes on, so that one run shows all wrong answers. Its last play fails.
  ignore_errors: true
  register: checked

- name: Note the wrong answers
  ansible.builtin.set_fact:
    wrong_answers: "{{ wrong_answers | default([]) + checked.results | select('failed') | map(attribute='item.name') | list }}"
