# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Generate an inventory from a cluster
  # The caller's keywords must not cancel a refusal.
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Check how the role is called
      kmsops.fortanix_dsm.role_check:
        role: discover
      no_log: false
      register: __dsm_call

    # In an imported file, Ansible would skip every run_once task if the caller's condition excludes the first host.
    - name: Read the cluster and write its inventory
      ansible.builtin.include_tasks: read_cluster.yml
  always:
    - name: Show the result and the next step in a user's playbook
      kmsops.fortanix_dsm.role_summary:
      no_log: false
      when: "'discover' | kmsops.fortanix_dsm._is_called_directly"
