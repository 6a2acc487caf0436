# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A replaced production cluster that is powered on again runs as a second cluster, and clients may still have its addresses.
- name: Query the nodes of the recorded clusters
  kmsops.fortanix_dsm.health_info:
    endpoints: "{{ __dsm_event_log.probes }}"
    ca_path: >-
      {{ 'dsm_api_ca' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true))
         | default(omit, true) }}
    timeout: 3
  delegate_to: "{{ 'api_host' | kmsops.fortanix_dsm._site }}"
  become: "{{ 'api_host' | kmsops.fortanix_dsm._site | kmsops.fortanix_dsm._become(hostvars) }}"
  run_once: true
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  # Required with run_once. Otherwise an unreachable host ends the play.
  ignore_errors: true
  vars:
    ansible_become: null
    __dsm_skip_if_silent: true
  register: __site_check_health

- name: Find the responding hosts outside production
  kmsops.fortanix_dsm.production_check: &comparison
    role: "{{ site_check_role }}"
    if_outdated: "{{ 'dsm_if_outdated' | kmsops.fortanix_dsm._setting }}"
    is_told_later: "{{ __dsm_tells_production | default(false) }}"
    log: "{{ __dsm_event_log }}"
    health: "{{ __site_check_health }}"
  no_log: false
  run_once: true
  register: __site_check_compared

- name: Identify the clusters on hosts outside production
  kmsops.fortanix_dsm.cluster_info:
    timeout: 10
  delegate_to: "{{ __dsm_endpoint.outsider | default(inventory_hostname) }}"
  # A host outside the inventory does not inherit login settings from any group.
  remote_user: "{{ hostvars['nodes' | kmsops.fortanix_dsm._site | first | default('localhost')].ansible_user | default(omit) }}"
  become: "{{ hostvars['nodes' | kmsops.fortanix_dsm._site | first | default('localhost')].ansible_become | default(omit) }}"
  loop: "{{ __site_check_compared.outsiders }}"
  loop_control:
    loop_var: __dsm_endpoint
    label: "{{ __dsm_endpoint.name }}"
  run_once: true
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  ignore_errors: true
  vars:
    __dsm_skip_if_silent: true
    ansible_ssh_timeout: 5
  register: __site_check_identities

- name: Compare the identified clusters with production
  kmsops.fortanix_dsm.production_check:
    <<: *comparison
    identities: "{{ __site_check_identities }}"
  no_log: false
  run_once: true
  when: __site_check_compared.outsiders | length > 0
