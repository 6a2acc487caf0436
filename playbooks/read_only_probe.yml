# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Only uses the DSM API, so no inventory is needed.
- name: Select the hosts
  ansible.builtin.import_playbook: private/select_hosts.yml
  vars: {__dsm_playbook: read_only_probe}

- name: Check that read-only mode behaves as documented
  hosts: localhost
  connection: local
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  become: false
  vars: {ansible_become: null}
  tasks:
    - name: Run the requested phase of the probe, and show the result
      ansible.builtin.import_tasks: private/tasks/run_read_only_probe.yml
