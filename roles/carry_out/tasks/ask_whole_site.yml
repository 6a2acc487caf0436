# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Entry point for a run with --limit, in which one host queries all the others.
- name: Read the settings
  ansible.builtin.import_tasks: settings.yml

- name: Query the nodes, the API and the store
  ansible.builtin.import_tasks: observe/ask_all.yml
  vars:
    __carry_out_ask: {reuse: 60}
