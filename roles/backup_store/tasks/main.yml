# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Set up a host as a backup store
  # The caller's keywords must not cancel a refusal.
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Check how the role is called
      kmsops.fortanix_dsm.role_check:
        role: backup_store
      no_log: false
      register: __dsm_call

    - name: Check the inventory, unless a playbook of the collection has done so
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.site_check
        rolespec_validate: false
      vars:
        site_check_role: backup_store
      when: "'backup_store' | kmsops.fortanix_dsm._is_called_directly"

    # In an imported file, Ansible would evaluate delegate_to even for a host that the caller's condition excludes.
    - name: Set up the store
      ansible.builtin.include_tasks: set_up.yml

    - name: Show the result
      kmsops.fortanix_dsm.show:
        result: "{{ inventory_hostname }} is {{ backup_store_plan | ternary('now', 'already') }} set up as a backup store."
      no_log: false
      when:
        - "'backup_store' | kmsops.fortanix_dsm._is_called_directly"
        - not __dsm_call.is_preview
  always:
    - name: Show the result and the next step in a user's playbook
      kmsops.fortanix_dsm.role_summary:
      no_log: false
      when: "'backup_store' | kmsops.fortanix_dsm._is_called_directly"
