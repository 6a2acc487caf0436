# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    dsm_if_outdated: report
    dsm_needed_groups: "{{ (__dsm_nodes | length > 0) | ternary([], [__dsm_dr_nodes_group]) }}"
    dsm_runs_on: "{{ [__dsm_nodes_group, __dsm_dr_nodes_group, __dsm_spare_nodes_group] }}"
    # Fetch the backup list together with the event log, which saves a module call.
    __dsm_needs_backups: true
    __dsm_tells_production: true
    __dsm_is_status: true
    __dsm_tolerates_typos: true

- name: Gather the state of all hosts
  ansible.builtin.import_playbook: private/observe.yml
  vars:
    __dsm_is_status: true

# Runs on all hosts, so that --limit cannot skip it, but connects to none.
- name: Determine which cluster is production and which cluster clients are using
  hosts: localhost:all
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  run_once: true
  tasks:
    - name: Find the production members
      ansible.builtin.import_tasks: private/tasks/find_members.yml

    - name: Show which cluster is serving clients, whether a failover has begun, and which hosts are production
      kmsops.fortanix_dsm.show:
        fields: "{{ hostvars.localhost.__dsm_advice.fields | kmsops.fortanix_dsm._from_host }}"
      no_log: false

# Including localhost lets the run continue to the status even if all other hosts fail here.
- name: Show the state of the DR nodes and spare nodes, and whether production could be recovered now
  hosts: "{{ __dsm_dr_nodes_group }}:{{ __dsm_spare_nodes_group }}:{{ __dsm_store_group }}:localhost"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  ignore_unreachable: true
  vars:
    __dsm_production_works: "{{ __dsm_planned.state.is_operational | default(false) }}"
    __dsm_is_silent_store: "{{ inventory_hostname == __dsm_event_log.no_response | default('') }}"
  tasks:
    - name: Plan what each playbook would do with a DR node or spare node
      kmsops.fortanix_dsm.plan:
        goal: status
        host: "{{ inventory_hostname }}"
        backup: "{{ 'dsm_backup_id' | kmsops.fortanix_dsm._setting | string }}"
        accept: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_accepted_codes }}"
      no_log: false
      when: inventory_hostname in __dsm_standby
      vars:
        __dsm_just_observed: true
      register: node_state_planned

    - name: Show how the standby nodes are being used
      kmsops.fortanix_dsm.show:
        note: "{{ __dsm_report.notes }}"
        warning: "{{ __dsm_report.warnings }}"
        details: "{{ __dsm_report.details }}"
      no_log: false
      run_once: true
      vars:
        __dsm_report: >-
          {{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, 'node_state_planned')))
             | kmsops.fortanix_dsm._format_standby_report(__dsm_dr_nodes, ansible_verbosity) }}

    - name: End the play on all hosts except the store
      ansible.builtin.meta: end_host
      when: __dsm_store_group not in group_names

    - name: Check the recovery prerequisites
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.readiness
      when: not __dsm_is_silent_store
      vars:
        # Without a DR node the state is clear, so do not wait for nodes that are down.
        readiness_members: >-
          {{ hostvars.localhost.__dsm_advice.hosts | kmsops.fortanix_dsm._from_host
             if readiness_dr_nodes | length > 0 or __dsm_production_works else [] }}
        readiness_former_nodes: []
        readiness_second_store: ''
        __readiness_metrics: ''
        __readiness_output: ''
        __readiness_is_brief: true
        # The details above already include the failover previews.
        __readiness_takeovers: []

    - name: Show the verdict
      kmsops.fortanix_dsm.show:
        fields: "{{ ({} if __dsm_is_silent_store else readiness_found) | kmsops.fortanix_dsm._build_backup_outlook(inventory_hostname) }}"
      no_log: false

# A limit may leave only standby nodes, but the status must still be shown.
- name: Show the status of production
  hosts: >-
    {{ (hostvars | default({})).localhost.__dsm_advice.hosts | default([]) | kmsops.fortanix_dsm._from_host + [__dsm_store_group]
       + ([__dsm_dr_nodes_group, __dsm_spare_nodes_group] if ansible_limit is defined else []) }}
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    # Imported for speed, because including a role takes time for each host.
    - name: Query the nodes
      ansible.builtin.import_role:
        name: kmsops.fortanix_dsm.cluster_status
        rolespec_validate: false
      vars:
        cluster_status_nodes: "{{ hostvars.localhost.__dsm_advice.hosts | kmsops.fortanix_dsm._from_host }}"
        __dsm_site_work: "{{ hostvars.localhost.__dsm_advice.work | kmsops.fortanix_dsm._from_host }}"
        __cluster_status_readiness: >-
          {{ (hostvars[__dsm_store].readiness_found.report.problems | default([]) if __dsm_store else []) | kmsops.fortanix_dsm._from_host }}
        __cluster_status_responding: >-
          {{ __dsm_standby | map('extract', hostvars, ['node_state_planned', 'state']) | select('defined')
             | rejectattr('silence', 'defined') | map(attribute='node') | list | kmsops.fortanix_dsm._from_host }}
        __cluster_status_has_observed: true
        __dsm_reuse_seconds: 60
      when: hostvars.localhost.__dsm_advice.hosts | length > 0
