# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Contacts no host. If dsm_layout is set, no inventory is needed.
- name: Select the hosts
  ansible.builtin.import_playbook: private/select_hosts.yml
  vars: {__dsm_playbook: simulate_quorum}

- name: Simulate which failures a cluster layout survives
  hosts: localhost
  connection: local
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  become: false
  tasks:
    - name: Simulate the layout and show the result
      kmsops.fortanix_dsm.quorum_simulation:
      no_log: false
