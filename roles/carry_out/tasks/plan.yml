# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Asks the hosts, the API endpoints and the store that __carry_out_ask names, and plans with all that this run knows.
- name: Read the state of each node
  kmsops.fortanix_dsm.cluster_info:
    timeout: 10
    config_path: "{{ __carry_out_config_path_of_node }}"
    version_argv: "{{ __carry_out_version_argv_of_node | default(omit, true) }}"
    kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting(__carry_out_node) }}"
    api_address: "{{ 'dsm_address' | kmsops.fortanix_dsm._setting(__carry_out_node) | default(omit, true) }}"
    api_host: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting(__carry_out_node) | default(omit, true) }}"
    ca_path: "{{ 'dsm_node_api_ca' | kmsops.fortanix_dsm._setting(__carry_out_node) | default(omit, true) }}"
    appliance: "{{ 'dsm_appliance' | kmsops.fortanix_dsm._setting(__carry_out_node) }}"
  delegate_to: "{{ __carry_out_node }}"
  loop: "{{ __carry_out_ask.hosts }}"
  loop_control:
    loop_var: __carry_out_node
  ignore_unreachable: true
  failed_when: false
  vars: &briefly
    ansible_ssh_timeout: 5
    __dsm_skip_if_silent: true
    __dsm_reuse_seconds: "{{ __carry_out_ask.reuse | default(0) }}"

# The store only reaches nodes that clients and other clusters can reach, too. The controller also reaches isolated ones.
- name: Query the API of each node and the service name
  kmsops.fortanix_dsm.health_info:
    endpoints: "{{ __carry_out_nodes | kmsops.fortanix_dsm.dsm_endpoints(hostvars, host=__carry_out_service_name) + __carry_out_production }}"
    service_name: "{{ __carry_out_service_name | default(omit, true) }}"
    service_port: "{{ 'dsm_appliance' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._api_port(of_service=true) }}"
    ca_path: "{{ __carry_out_api_ca | default(omit, true) }}"
    timeout: 3
    appliance: "{{ 'dsm_appliance' | kmsops.fortanix_dsm._setting(__carry_out_place) }}"
  delegate_to: "{{ __carry_out_place }}"
  loop: "{{ [__carry_out_api_host, __carry_out_store, 'localhost'] | select | unique }}"
  loop_control:
    loop_var: __carry_out_place
  become: false
  ignore_unreachable: true
  failed_when: false
  when: __carry_out_ask.api
  vars: *briefly

- name: Read the store
  when: __carry_out_ask.store and __carry_out_store | length > 0
  delegate_to: "{{ __carry_out_store_host }}"
  ignore_unreachable: true
  block:
    - name: Read the event log of the store
      kmsops.fortanix_dsm.ledger:
        store: "{{ __carry_out_store_path }}"
        cluster_id: "{{ __carry_out_cluster_id | default(omit, true) }}"
        events: false
        brief: true
      failed_when: false
      vars: *briefly
      register: __carry_out_ledger

    - name: List the backups in the store
      kmsops.fortanix_dsm.backup_info:
        store: "{{ __carry_out_store_path }}"
        cluster_id: "{{ __carry_out_ledger.cluster_id }}"
        brief: true
      failed_when: false
      when: __carry_out_ledger.known | default(false)
      vars:
        __dsm_reuse_seconds: "{{ __carry_out_ask.reuse | default(0) }}"
      register: __carry_out_catalogue

    - name: Look for backups that the store lacks
      kmsops.fortanix_dsm.backup_ship:
        store: "{{ __carry_out_store_path }}"
        cluster:
          fingerprint: "{{ __carry_out_ledger.folded.accepted_fingerprint }}"
        sources: "{{ __carry_out_deliveries.options }}"
        quiet: 0
        patience: 0
        connect_timeout: 5
        brief: true
        extend_exclude: "{{ 'dsm_backup_exclude' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm.dsm_items }}"
      check_mode: true
      diff: false
      changed_when: false
      failed_when: false
      when:
        - (__carry_out_ledger.folded | default({})).accepted_fingerprint | default('', true) | length > 0
        - __carry_out_deliveries.options | length > 0
      vars:
        ansible_python_interpreter: "{{ __carry_out_store_python }}"
      register: carry_out_delivered

- name: Plan the steps to the goal
  kmsops.fortanix_dsm.plan:
    goal: "{{ carry_out_goal.goal }}"
    host: "{{ carry_out_goal.host | default(inventory_hostname) }}"
    broken: "{{ carry_out_goal.broken | default('') }}"
    hosts: "{{ carry_out_goal.hosts | default([]) }}"
    move: "{{ carry_out_goal.move | default({}) }}"
    size: "{{ carry_out_goal.size | default(3) }}"
    minimum_size: "{{ __dsm_options.carry_out_minimum_size | default(0, true) }}"
    also_dead: "{{ carry_out_goal.also_dead | default([]) }}"
    backup: "{{ carry_out_goal.backup | default('latest') }}"
    again: "{{ carry_out_goal.again | default(false) }}"
    ended: "{{ carry_out_goal.ended | default(false) }}"
    keep: "{{ carry_out_goal.keep | default(false) }}"
    replaced: "{{ carry_out_goal.replaced | default(false) }}"
    tries: "{{ 'dsm_tries' | kmsops.fortanix_dsm._setting | default(0, true) }}"
    production: "{{ __carry_out_production }}"
    store: "{{ __carry_out_store }}"
    accept: "{{ carry_out_accept }}"
    after: "{{ __carry_out_after | default({}) }}"
  when: carry_out_goal | length > 0
  register: carry_out_plan

# What can fail half-way is tried before the first step.
- name: Try what later steps need, and plan again
  when: carry_out_plan.tries | default([]) | length > 0
  block:
    - name: Try what later steps need
      ansible.builtin.include_tasks: try_{{ __carry_out_tried }}.yml
      loop: "{{ carry_out_plan.tries }}"
      loop_control:
        loop_var: __carry_out_tried

    - name: Plan the steps to the goal again
      ansible.builtin.include_tasks: plan.yml
      vars:
        __carry_out_ask: {hosts: [], api: false, store: false}
        __carry_out_after: "{{ carry_out_plan.previous }}"
