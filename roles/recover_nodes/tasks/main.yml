# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Wait until nodes have rejoined their cluster
  # The caller's keywords must not cancel a refusal.
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Check how the role is called
      kmsops.fortanix_dsm.role_check:
        role: recover_nodes
      no_log: false
      register: __dsm_call

    # In an imported file, Ansible would skip every run_once task if the caller's condition excludes the first host.
    - name: Wait for the nodes
      ansible.builtin.include_tasks: wait.yml
  always:
    - name: Show the result and the next step in a user's playbook
      kmsops.fortanix_dsm.role_summary:
      no_log: false
      when: "'recover_nodes' | kmsops.fortanix_dsm._is_called_directly"
