# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Sets the fact __dsm_production on localhost.
- name: Read the event log of the store
  kmsops.fortanix_dsm.ledger:
    store: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(__site_check_store) }}"
    cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting(__site_check_store) | default(omit, true) }}"
    events: false
    brief: true
    catalogue: "{{ __dsm_needs_backups | default(false) }}"
  delegate_to: "{{ __site_check_store | default('localhost', true) }}"
  when: __site_check_store | length > 0
  run_once: true
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  # Required with run_once. Otherwise an unreachable host ends the play.
  ignore_errors: true
  vars:
    __dsm_skip_if_silent: true
    ansible_ssh_timeout: 10
  register: __dsm_event_log

# A replaced production cluster that is powered on again runs as a second cluster, and clients may still have its addresses.
# A playbook that observes the site queries the inventory hosts later, so only the other hosts are queried here.
- name: Check whether another cluster is running alongside production
  kmsops.fortanix_dsm.health_info:
    endpoints: "{{ __dsm_recorded | map('combine', {'host': 'dsm_service_name' | kmsops.fortanix_dsm._setting}) | list }}"
    ca_path: >-
      {{ 'dsm_api_ca' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true))
         | default(omit, true) }}
    timeout: 3
  delegate_to: "{{ __site_check_api_host }}"
  become: "{{ __site_check_api_host | kmsops.fortanix_dsm._become(hostvars) }}"
  when:
    - __site_check_if_outdated == 'report'
    - __dsm_recorded | length > 0
  run_once: true
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  vars:
    __dsm_node_options: true
    __dsm_recorded: "{{ __site_check_compared.unlisted if __dsm_tells_production | default(false) else __site_check_compared.clusters }}"
    ansible_become: null
    __dsm_skip_if_silent: true
  ignore_errors: true
  register: __dsm_health

- name: Identify the clusters on hosts outside production
  kmsops.fortanix_dsm.cluster_info:
    timeout: 10
  delegate_to: "{{ __dsm_outsider }}"
  # A host outside the inventory does not inherit login settings from any group.
  remote_user: "{{ hostvars['nodes' | kmsops.fortanix_dsm._site | first | default('localhost')].ansible_user | default(omit) }}"
  become: "{{ hostvars['nodes' | kmsops.fortanix_dsm._site | first | default('localhost')].ansible_become | default(omit) }}"
  loop: "{{ __site_check_compared.unidentified if __dsm_health.endpoints is defined else [] }}"
  loop_control:
    loop_var: __dsm_endpoint
    label: "{{ __dsm_endpoint.name }}"
  run_once: true
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  ignore_errors: true
  vars:
    __dsm_node_options: true
    __dsm_skip_if_silent: true
    ansible_ssh_timeout: 5
    __dsm_outsider: "{{ (__dsm_endpoint.name in groups.all) | ternary(__dsm_endpoint.name, __dsm_endpoint.address) }}"
  register: __dsm_identities

- name: Compare the event log with the inventory
  ansible.builtin.set_fact:
    __dsm_production: "{{ __site_check_compared }}"
  run_once: true
  # An inventory may list the controller as 127.0.0.1.
  delegate_to: "{{ hostvars.localhost.inventory_hostname }}"
  delegate_facts: true

- name: Fail if the inventory lists a former production cluster
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ hostvars.localhost.__dsm_production.reasons | kmsops.fortanix_dsm._from_host }}"
    accepted: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting }}"
  no_log: false
  when: hostvars.localhost.__dsm_production.reasons | length > 0
  run_once: true

- name: Show which hosts are production
  kmsops.fortanix_dsm.show:
    warning: "{{ __dsm_is_urgent | ternary(__dsm_told, []) }}"
    note: "{{ __dsm_is_urgent | ternary([], __dsm_told) }}"
  no_log: false
  vars:
    __dsm_told: "{{ hostvars.localhost.__dsm_production.told | kmsops.fortanix_dsm._from_host }}"
    __dsm_is_urgent: "{{ hostvars.localhost.__dsm_production.urgent | kmsops.fortanix_dsm._from_host | length > 0 }}"
  when:
    - hostvars.localhost.__dsm_production.told | length > 0
    - not (__dsm_tells_production | default(false))
  run_once: true
