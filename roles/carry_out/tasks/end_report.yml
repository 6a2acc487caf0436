# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Needs carry_out_problem, which may be empty.
- name: Record the result
  ansible.builtin.import_tasks: report.yml

- name: Show the result
  kmsops.fortanix_dsm.show:
    outcome: "{{ carry_out_reported.drill.sentence }}"
  when: carry_out_reported.drill.ended | default('', true) | length > 0

- name: Write the page of the drill or recovery
  ansible.builtin.import_tasks: page.yml
  when: carry_out_reported.drill.ended | default('', true) | length > 0
  vars:
    __carry_out_document: "{{ carry_out_reported.drill }}"
