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
        carry_out_hosts: "{{ __readiness_members + __readiness_dr_nodes + __readiness_other_standby }}"
        carry_out_store: "{{ readiness_store }}"
      when: "'readiness' | kmsops.fortanix_dsm._is_called_directly"

    - name: Gather the cluster state from the production members
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.witnesses
        rolespec_validate: false
      vars:
        witnesses_members: "{{ readiness_members }}"

    # A restored cluster has production's apps, so an API key rejected here cannot verify a restore either. The planner receives the
    # result.
    - name: Test the API key in production without writing
      kmsops.fortanix_dsm.canary:
        endpoint:
          address: "{{ witnesses_address }}"
          host: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
          port: "{{ 'dsm_appliance' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._read_api_port }}"
        ca_path: "{{ __readiness_api_ca | default(omit, true) }}"
        api_key: "{{ dsm_api_key }}"
        name: "{{ 'dsm_canary_name' | kmsops.fortanix_dsm._setting }}"
        state: written
      delegate_to: "{{ __readiness_api_host }}"
      become: "{{ __readiness_api_host | kmsops.fortanix_dsm._become(hostvars) }}"
      vars: {ansible_become: null}
      check_mode: true
      diff: false
      changed_when: false
      failed_when: false
      ignore_unreachable: true
      any_errors_fatal: false
      when:
        - witnesses_address | length > 0
        - "'dsm_api_key' | kmsops.fortanix_dsm._setting | length > 0"

    - name: Determine the state of the standby nodes
      kmsops.fortanix_dsm.plan:
        goal: status
        host: "{{ __readiness_node }}"
      no_log: false
      loop: "{{ (__readiness_dr_nodes + __readiness_other_standby) | unique }}"
      loop_control:
        loop_var: __readiness_node
      failed_when: false
      vars:
        __dsm_just_observed: true
      register: __readiness_states

    # The addresses show whether a restored cluster would deliver to the store.
    - name: Read the store's addresses
      kmsops.fortanix_dsm.cluster_info:
        timeout: 10
      delegate_to: "{{ readiness_store }}"
      failed_when: false
      ignore_unreachable: true
      any_errors_fatal: false
      register: __readiness_store_state
      vars:
        __dsm_node_options: true
        __dsm_skip_if_silent: true
        __dsm_reuse_seconds: 60

    - name: Test the Python environment that the store uses to copy backups
      ansible.builtin.command:
        argv: ["{{ __readiness_store_python }}", -c, import paramiko]
        stdin: ''
      delegate_to: "{{ readiness_store }}"
      check_mode: false
      changed_when: false
      failed_when: false
      ignore_unreachable: true
      any_errors_fatal: false
      vars:
        ansible_python_interpreter: "{{ __readiness_store_python }}"
      when: __readiness_store_state.no_response is not defined
      register: __readiness_python

    - name: Read the quorum watcher's configuration, which may contain a token
      ansible.builtin.slurp:
        src: /opt/kmsops/quorum-watch/config.json
      delegate_to: "{{ __readiness_watcher | default(inventory_hostname) }}"
      loop: "{{ __readiness_watcher_hosts }}"
      loop_control:
        loop_var: __readiness_watcher
      failed_when: false
      ignore_unreachable: true
      any_errors_fatal: false
      no_log: true
      vars:
        ansible_ssh_timeout: 5
      register: __readiness_watchers

    - name: Read the second store's newest backup, and any large expiry that is on hold there
      kmsops.fortanix_dsm.backup_table:
        store: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(__readiness_second_store) }}"
        keep: 1
      delegate_to: "{{ __readiness_second_store | default(inventory_hostname) }}"
      loop: "{{ __readiness_second_stores }}"
      loop_control:
        loop_var: __readiness_second_store
      failed_when: false
      ignore_unreachable: true
      any_errors_fatal: false
      vars:
        __dsm_skip_if_silent: true
      register: __readiness_second_tables

    - name: Compare backups, event log and rehearsals with the state of the nodes
      kmsops.fortanix_dsm.report_readiness: &report
        store: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting }}"
        cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting | string | default(omit, true) }}"
        name: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting }}"
        production: "{{ witnesses_cluster }}"
        silence: "{{ witnesses_problems | map(attribute='message') | join('; ') }}"
        standby: "{{ __readiness_standby }}"
        watchers: "{{ __readiness_watchers.results | default([]) | kmsops.fortanix_dsm._list_watched_nodes }}"
        python_failure: "{{ __readiness_python | default({}) | kmsops.fortanix_dsm._quote_program_failure }}"
        second_stores:
          group: "{{ 'dsm_second_store_group' | kmsops.fortanix_dsm._setting }}"
          hosts: "{{ __readiness_second_stores }}"
          newest: "{{ __readiness_second_results | map(attribute='newest', default={}) | list }}"
          failures: "{{ __readiness_second_results | map(attribute='msg', default='') | list }}"
          holds: "{{ __readiness_second_results | map(attribute='holds', default={}) | list }}"
        require: "{{ 'dsm_required_parts' | kmsops.fortanix_dsm._setting }}"
        attested: "{{ 'dsm_attested' | kmsops.fortanix_dsm._setting }}"
        rotated_at: "{{ 'dsm_master_key_rotated_at' | kmsops.fortanix_dsm._setting | string }}"
        cron_schedule: "{{ 'dsm_backup_schedule' | kmsops.fortanix_dsm._setting }}"
        grace: "{{ 'dsm_backup_grace' | kmsops.fortanix_dsm._setting }}"
        target_data_loss: >-
          {{ 'dsm_target_data_loss' | kmsops.fortanix_dsm._seconds(whole=true) or inventory_hostname | kmsops.fortanix_dsm._derive_rpo_target }}
        target_recovery_time: "{{ 'dsm_target_recovery_time' | kmsops.fortanix_dsm._seconds(whole=true) | default(omit, true) }}"
        recovery_kit_days: "{{ (__readiness_recovery_kit_days | string | length > 0) | ternary(__readiness_recovery_kit_days, omit) }}"
        controller_time: "{{ now().timestamp() }}"
        fail_when: "{{ 'dsm_fail_when' | kmsops.fortanix_dsm._setting }}"
        metrics: "{{ __readiness_metrics | default(omit, true) }}"
        output: "{{ __readiness_output | default(omit, true) }}"
        brief: "{{ __readiness_is_brief | default(false) }}"
      delegate_to: "{{ readiness_store }}"
      failed_when: false
      ignore_unreachable: true
      any_errors_fatal: false
      vars: &assessment
        __dsm_skip_if_silent: true
        __dsm_just_observed: true
        __dsm_assessed_dr_nodes: "{{ __readiness_dr_nodes }}"
      register: __readiness_first

    - name: Query the second store if the first did not return a report
      kmsops.fortanix_dsm.report_readiness: *report
      delegate_to: "{{ readiness_second_store | default(readiness_store, true) }}"
      failed_when: false
      ignore_unreachable: true
      any_errors_fatal: false
      vars: *assessment
      when:
        - __readiness_first.report is not defined
        - readiness_second_store | length > 0
      register: __readiness_second

    - name: Record the result
      ansible.builtin.set_fact:
        readiness_found: >-
          {{ __readiness_first if __readiness_first.report is defined
             else __readiness_second if __readiness_second.report is defined
             else __readiness_unknown | combine({'lines': [__readiness_unknown.line]}) }}

    - name: Show details of a failover if production were lost now
      kmsops.fortanix_dsm.show:
        details: "{{ __readiness_takeovers | flatten }}"
      no_log: false
      vars: {__dsm_details_are_extra: true}
      when: __readiness_takeovers | length > 0
