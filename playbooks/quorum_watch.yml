# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    __dsm_playbook: quorum_watch
    dsm_if_outdated: report

- name: Watch the quorum of the cluster
  hosts: "{{ 'dsm_watch_group' | kmsops.fortanix_dsm._setting }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Install or remove the quorum watcher
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.quorum_watch
