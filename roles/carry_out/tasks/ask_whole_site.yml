# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Entry point for a run with --limit, in which one host queries all the others.
- name: Read the settings
  ansible.builtin.import_tasks: settings.yml

- name: Query the nodes, the API and the store
  ansible.builtin.include_tasks: "{{ __carry_out_part }}.yml"
  loop: [observe/ask_hosts, observe/ask_api, observe/ask_store]
  loop_control:
    loop_var: __carry_out_part
  vars:
    __carry_out_ask: {hosts: "{{ __carry_out_nodes }}", spoken_for: {}, reuse: 60}
