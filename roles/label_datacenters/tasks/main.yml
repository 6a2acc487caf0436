# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Label each node with its data centre
  # The caller's keywords must not cancel a refusal.
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Check how the role is called
      kmsops.fortanix_dsm.role_check:
        role: label_datacenters
      no_log: false
      register: __dsm_call

    # In an imported file, Ansible would evaluate delegate_to even for a host that the caller's condition excludes.
    - name: Label the nodes
      ansible.builtin.include_tasks: label.yml
  always:
    - name: Show the result and the next step in a user's playbook
      kmsops.fortanix_dsm.role_summary:
      no_log: false
      when: "'label_datacenters' | kmsops.fortanix_dsm._is_called_directly"
