# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory, unless a playbook of the collection has done so
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.site_check
    rolespec_validate: false
  vars:
    site_check_role: cluster_status
  when: "'cluster_status' | kmsops.fortanix_dsm._is_called_directly"

- name: Query each node
  ansible.builtin.import_tasks: ask_first.yml

- name: Repeat the query from other hosts, and show the result
  ansible.builtin.import_tasks: ask_again.yml
