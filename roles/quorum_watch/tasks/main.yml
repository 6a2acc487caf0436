# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Report when a cluster loses or regains its quorum
  # The caller's keywords must not cancel a refusal.
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Check how the role is called
      kmsops.fortanix_dsm.role_check:
        role: quorum_watch
      no_log: false
      register: __dsm_call

    - name: Check the inventory, unless a playbook of the collection has done so
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.site_check
        rolespec_validate: false
      vars:
        site_check_role: quorum_watch
      when: "'quorum_watch' | kmsops.fortanix_dsm._is_called_directly"

    - name: Fail if the quorum watcher cannot work as configured
      kmsops.fortanix_dsm.watcher_plan:
        endpoints: "{{ quorum_watch_endpoints }}"
        replaced: "{{ quorum_watch_replaced }}"
        directory: "{{ quorum_watch_directory }}"
      no_log: false
      register: __quorum_watch_planned

    - name: Install the quorum watcher
      ansible.builtin.include_tasks:
        file: present.yml
      when: __quorum_watch_planned.is_wanted

    - name: Remove the quorum watcher
      ansible.builtin.include_tasks:
        file: absent.yml
      when: "'dsm_watch_state' | kmsops.fortanix_dsm._setting == 'absent'"

    - name: Show the result
      kmsops.fortanix_dsm.show:
        result: The quorum watcher is {{ __quorum_watch_planned.is_wanted | ternary('installed', 'not installed') }} on {{ inventory_hostname }}.
      no_log: false
      when: not __dsm_call.is_preview
  always:
    - name: Show the result and the next step in a user's playbook
      kmsops.fortanix_dsm.role_summary:
      no_log: false
      when: "'quorum_watch' | kmsops.fortanix_dsm._is_called_directly"
