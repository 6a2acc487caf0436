# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Query the nodes
  ansible.builtin.import_tasks: ask_hosts.yml

- name: Query the API
  ansible.builtin.import_tasks: ask_api.yml

- name: Query the store
  ansible.builtin.import_tasks: ask_store.yml
