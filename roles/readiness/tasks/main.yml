# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Report whether production could be recovered now
  # The caller's keywords must not cancel a refusal.
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Check how the role is called
      kmsops.fortanix_dsm.role_check:
        role: readiness
      no_log: false
      register: __dsm_call

    - name: Check the inventory, unless a playbook of the collection has done so
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.site_check
        rolespec_validate: false
      vars:
        site_check_role: readiness
      when: "'readiness' | kmsops.fortanix_dsm._is_called_directly"

    - name: Gather the state of all hosts, unless a playbook of the collection has done so
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.carry_out
        tasks_from: ask_whole_site.yml
        rolespec_validate: false
      vars:
        carry_out_hosts: >-
          {{ [readiness_members] | select | flatten(levels=1)
             + [readiness_dr_nodes] | select | flatten(levels=1)
             + [readiness_spare_nodes] | select | flatten(levels=1)
             + [readiness_former_nodes] | select | flatten(levels=1) }}
        carry_out_store: "{{ readiness_store }}"
      when: "'readiness' | kmsops.fortanix_dsm._is_called_directly"

    - name: Query the hosts and assess the store's records
      ansible.builtin.import_tasks: assess.yml

    - name: Query the second store if the first did not return a report
      ansible.builtin.include_tasks: fall_back.yml
      when: readiness_found.report is not defined

    - name: Show the verdict and the outstanding work
      kmsops.fortanix_dsm.readiness_result:
        found: "{{ readiness_found }}"
      no_log: false
      when: "'readiness' | kmsops.fortanix_dsm._is_called_directly"
  always:
    - name: Show the result and the next step in a user's playbook
      kmsops.fortanix_dsm.role_summary:
      no_log: false
      when: "'readiness' | kmsops.fortanix_dsm._is_called_directly"
