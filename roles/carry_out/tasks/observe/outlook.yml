# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Supplies the site's state and next step to the summary. Nothing here can fail a run.
- name: Query the site again
  ansible.builtin.include_tasks: "{{ __carry_out_part }}.yml"
  loop: "{{ __carry_out_looks | default(['observe/ask_hosts', 'observe/ask_api', 'observe/ask_store']) }}"
  loop_control:
    loop_var: __carry_out_part
  vars:
    __carry_out_ask: {hosts: "{{ __carry_out_nodes }}", spoken_for: {}, reuse: "{{ 0 if __carry_out_has_changed | default(false) else 60 }}"}

- name: Determine the state of the site
  kmsops.fortanix_dsm.plan:
    goal: status
    store: "{{ __carry_out_store }}"
  no_log: false
  failed_when: false
  vars:
    __dsm_just_observed: true
  register: __carry_out_status

- name: Determine the next step
  ansible.builtin.set_fact:
    __dsm_outlook: >-
      {{ __carry_out_compared | kmsops.fortanix_dsm._build_site_outlook(
           __carry_out_status, carry_out_goal.goal | default(''), __carry_out_wrote_inventory | default(false),
           __carry_out_needs_step | default(false)) }}
  no_log: false
  vars:
    __carry_out_compared: >-
      {{ {} if __carry_out_has_changed | default(false) else hostvars.localhost.__dsm_production | default({}) | kmsops.fortanix_dsm._from_host }}
