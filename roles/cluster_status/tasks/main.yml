# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Report a cluster's state, the cause of any problem and the next step
  # The caller's keywords must not cancel a refusal.
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Check how the role is called
      kmsops.fortanix_dsm.role_check:
        role: cluster_status
      no_log: false
      register: __dsm_call

    # In an imported file, Ansible would skip every run_once task if the caller's condition excludes the first host.
    - name: Query the nodes and show their state
      ansible.builtin.include_tasks: query.yml
  always:
    - name: Show the result and the next step in a user's playbook
      kmsops.fortanix_dsm.role_summary:
      no_log: false
      when: "'cluster_status' | kmsops.fortanix_dsm._is_called_directly"
