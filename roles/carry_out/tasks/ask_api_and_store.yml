# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Entry point for the play that queries all hosts in parallel.
- name: Read the settings
  ansible.builtin.import_tasks: settings.yml

- name: Query the API endpoints
  ansible.builtin.import_tasks: observe/ask_api.yml
  when: inventory_hostname == __dsm_api_host

- name: Read the store
  ansible.builtin.import_tasks: observe/ask_store.yml
  when: inventory_hostname == __dsm_store
