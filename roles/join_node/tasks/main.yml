# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Join a node to a cluster
  # The caller's keywords must not cancel a refusal.
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Check how the role is called
      kmsops.fortanix_dsm.role_check:
        role: join_node
      no_log: false
      register: __dsm_call

    # In an imported file, Ansible would evaluate delegate_to even for a host that the caller's condition excludes.
    - name: Join the node
      ansible.builtin.include_tasks: join.yml

    - name: Show the result
      kmsops.fortanix_dsm.show:
        result: "{{ join_node_host }} is a healthy member of the cluster."
      no_log: false
      when:
        - "'join_node' | kmsops.fortanix_dsm._is_called_directly"
        - not __dsm_call.is_preview
  always:
    - name: Show the result and the next step in a user's playbook
      kmsops.fortanix_dsm.role_summary:
      no_log: false
      when: "'join_node' | kmsops.fortanix_dsm._is_called_directly"
