# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The entry for a run with --limit, in which one host asks all others.
- name: Read the settings
  ansible.builtin.import_tasks: settings.yml

- name: Ask the nodes, the API and the store
  ansible.builtin.include_tasks: "{{ __carry_out_part }}.yml"
  loop: [observe/ask_hosts, observe/ask_api, observe/ask_store]
  loop_control:
    loop_var: __carry_out_part
  vars:
    __carry_out_ask: {hosts: "{{ __carry_out_nodes }}", spoken_for: {}, reuse: 60}
