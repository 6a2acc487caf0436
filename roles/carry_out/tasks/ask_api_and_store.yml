# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Entry point for a playbook that has set up the store after its observation.
- name: Read the settings
  ansible.builtin.import_tasks: settings.yml

- name: Query the API endpoints
  ansible.builtin.import_tasks: observe/ask_api.yml
  when: inventory_hostname == 'api_host' | kmsops.fortanix_dsm._site

- name: Read the store
  ansible.builtin.import_tasks: observe/ask_store.yml
  when: inventory_hostname == __dsm_store
