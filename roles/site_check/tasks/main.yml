# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Every host that calls the role has begun its call by now.
- name: Fail if the role would change several nodes at once
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ ansible_play_hosts_all | kmsops.fortanix_dsm._check_calling_hosts }}"
  no_log: false

# The result of an earlier role may be out of date, or may concern another cluster.
- name: Read the variables that specify groups and hosts  # noqa: var-naming[no-role-prefix]
  ansible.builtin.set_fact:
    __dsm_selection: "{{ ansible_play_hosts_all | kmsops.fortanix_dsm._list_calling_hosts | kmsops.fortanix_dsm._read_role_selection }}"
    __dsm_production: {}
  no_log: false
  run_once: true
  # An inventory may list the controller as 127.0.0.1.
  delegate_to: "{{ hostvars.localhost.inventory_hostname }}"
  delegate_facts: true

- name: Fail if the cluster cannot be determined
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ hostvars.localhost.__dsm_selection.problems | kmsops.fortanix_dsm._from_host }}"
  no_log: false

- name: Check the names of the -e options
  ansible.builtin.import_tasks: check_option_names.yml
  vars:
    __dsm_tolerates_typos: "{{ __site_check_role.must_continue }}"
    __dsm_deletes_backups: "{{ __site_check_role.deletes_backups }}"

- name: Compare the store's event log with the inventory
  ansible.builtin.include_tasks: find_production.yml
  when: __site_check_if_outdated | length > 0

- name: Fail if the inventory is incomplete or has production nodes among the DR nodes
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ site_check_role | kmsops.fortanix_dsm._check_role_inventory }}"
    accepted: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting }}"
  no_log: false
