# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Query the store, the quorum watchers, the second stores, and the members that were not just observed
  kmsops.fortanix_dsm.readiness_query:
  delegate_to: "{{ __readiness_host }}"
  loop: "{{ inventory_hostname | kmsops.fortanix_dsm._list_readiness_queries }}"
  loop_control:
    loop_var: __readiness_host
  register: __readiness_queried

- name: Test the API key in production without writing, and determine the state of the standby nodes
  kmsops.fortanix_dsm.readiness_input:
    queried: "{{ __readiness_queried.results }}"
  delegate_to: "{{ 'dsm_api_host' | kmsops.fortanix_dsm._setting }}"
  become: "{{ 'dsm_api_host' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  no_log: false
  register: __readiness_input

- name: Get the report of the store
  ansible.builtin.import_tasks: report.yml
  vars:
    __readiness_reporting_store: "{{ readiness_store }}"
