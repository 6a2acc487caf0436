# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the site's commands
  # The caller's keywords must not cancel a refusal.
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Check how the role is called
      kmsops.fortanix_dsm.role_check:
        role: discover
      no_log: false

    - name: Check the programs that isolate nodes and redirect clients
      kmsops.fortanix_dsm.command_search:
      delegate_to: "{{ 'dsm_isolate_host' | kmsops.fortanix_dsm._setting }}"
      become: "{{ 'dsm_isolate_host' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._become(hostvars) }}"
      vars: {ansible_become: null}
      run_once: true

    - name: Check the programs that run on this host, and the placeholders
      kmsops.fortanix_dsm.command_check:
        production: "{{ discover_production_hosts }}"
        articles: "{{ discover_articles }}"
      no_log: false
      register: __discover_commands

    - name: Fail if a command is invalid
      kmsops.fortanix_dsm.refuse:
        reasons: "{{ __discover_commands.blocking }}"
      no_log: false
      when: __discover_commands.blocking | length > 0

    - name: Show the result
      kmsops.fortanix_dsm.show:
        result: "{{ inventory_hostname }}: all programs exist, and all placeholders are valid."
      no_log: false
