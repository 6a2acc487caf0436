# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Reachable hosts do not wait for unreachable hosts. The store goes first, because it has the most data to read.
# With __dsm_nodes_only, the store and the API are left to the carry_out role, which queries them anyway.
# With __dsm_reads_ahead, the initial status identifies the nodes that will take longest. These nodes go next.
- name: Gather the state of all hosts
  hosts: "{{ __dsm_asking + __dsm_ahead.ask_from + __dsm_ahead.ask_again + __dsm_observed }}"
  strategy: ansible.builtin.host_pinned
  any_errors_fatal: false
  gather_facts: false
  vars_files: [../vars/hosts.yml]
  vars:
    __dsm_asking: "{{ [] if __dsm_nodes_only | default(false) else [__dsm_store, __dsm_api_host] | select | list }}"
    __dsm_no_nodes: {ask_from: [], ask_again: []}
    __dsm_ahead: >-
      {{ (hostvars | default({})).localhost.__dsm_first_status | default(__dsm_no_nodes) | kmsops.fortanix_dsm._from_host
         if __dsm_reads_ahead | default(false) else __dsm_no_nodes }}
    __dsm_others: "{{ [__dsm_backup_sources_group, __dsm_store_group, __dsm_second_store_group] | select('in', groups) | map('extract', groups) | flatten }}"
    __dsm_observed: "{{ groups | kmsops.fortanix_dsm._list_dsm_nodes(hostvars | default({}), __dsm_node_groups, __dsm_others) }}"
  tasks:
    - name: Read the state of the node
      kmsops.fortanix_dsm.cluster_info:
        timeout: 10
        config_path: "{{ 'dsm_config_path' | kmsops.fortanix_dsm._setting }}"
        secrets_path: "{{ 'dsm_secrets_path' | kmsops.fortanix_dsm._setting }}"
        version_argv: "{{ 'dsm_version_argv' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
      ignore_unreachable: true
      failed_when: false
      when: inventory_hostname in __dsm_observed
      vars:
        __dsm_node_options: true
        __dsm_skip_if_silent: true
        __dsm_begins_observation: true
        ansible_ssh_timeout: 5

    # The remaining tasks do not apply to nodes, and every skipped task costs time on every node.
    - name: End the play on all hosts except the store and the hosts that query the API
      ansible.builtin.meta: end_host
      when: inventory_hostname not in __dsm_asking + __dsm_ahead.ask_from

    - name: Prefetch data for the status report
      ansible.builtin.include_tasks: tasks/read_ahead_for_status.yml
      when:
        - __dsm_reads_ahead | default(false)
        - inventory_hostname in __dsm_ahead.ask_from + [__dsm_store]

    - name: Query the API endpoints while the store reads its files
      ansible.builtin.import_role:
        name: kmsops.fortanix_dsm.carry_out
        tasks_from: ask_api_and_store.yml
        rolespec_validate: false
      vars:
        __carry_out_ask: {reuse: 60}

# --limit restricts where a playbook makes changes. Its reports and decisions still cover the whole site.
- name: Gather the state of the hosts excluded by --limit
  hosts: "{{ (ansible_limit is defined) | ternary('localhost:all', 'localhost') }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  tasks:
    - name: Query the hosts that have not responded yet
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.carry_out
        tasks_from: ask_whole_site.yml
        rolespec_validate: false
      when:
        - ansible_limit is defined
        - not (__dsm_nodes_only | default(false))
        - inventory_hostname == ansible_play_hosts | last
