# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    dsm_if_outdated: follow
    dsm_needed_groups: "{{ [__dsm_dr_nodes_group, __dsm_store_group] }}"
    dsm_needed_variables:
      dsm_address: ["{{ __dsm_dr_host }}"]
    dsm_runs_on: ["{{ __dsm_dr_host }}"]
    # The list of backups comes with the event log, which saves a call.
    __dsm_needs_backups: true

- name: Gather the state of all nodes
  ansible.builtin.import_playbook: private/observe.yml
  vars: {__dsm_nodes_only: true}

- name: Restore the newest backup on the DR node, and redirect clients there with dsm_open_service
  hosts: "{{ __dsm_dr_host }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  vars:
    __dsm_opens: "{{ 'dsm_open_service' | kmsops.fortanix_dsm._setting | bool }}"
    __dsm_recovery_began: "{{ hostvars.localhost.__dsm_began | kmsops.fortanix_dsm._from_host }}"
  tasks:
    - name: Recover, and sign what was recorded
      block:
        - name: Create a new cluster, restore the backup and check the canary keys
          ansible.builtin.include_role:
            name: kmsops.fortanix_dsm.dr_restore
          vars:
            dr_restore_hosts: "{{ __dsm_dr_nodes }}"
            dr_restore_store: "{{ __dsm_store }}"
          when: not (__dsm_opens | bool)

        - name: Redirect clients, record the acceptance and enable backups
          ansible.builtin.include_role:
            name: kmsops.fortanix_dsm.open_service
          vars:
            open_service_store: "{{ __dsm_store }}"
            __open_service_may_restore: true
          when: __dsm_opens | bool
      always:
        - name: Sign the events and the report of this run, also if it failed
          ansible.builtin.include_role:
            name: kmsops.fortanix_dsm.evidence
            apply:
              ignore_unreachable: true
          vars:
            evidence_store: "{{ __dsm_store }}"
            evidence_checksums: "{{ (carry_out_page | default({})).checksums | default({}) }}"
            # A recovery continues even if it cannot be signed.
            evidence_required: false
          when:
            - "'dsm_evidence_key' | kmsops.fortanix_dsm._setting | length > 0"
            - not ansible_check_mode

    - name: Read the event log of the store
      kmsops.fortanix_dsm.ledger:
        store: "{{ hostvars[__dsm_store] | kmsops.fortanix_dsm._setting_in('dsm_store_path') }}"
        cluster_id: "{{ hostvars[__dsm_store].dsm_cluster_id | default(omit, true) }}"
        events: false
        brief: true
      delegate_to: "{{ __dsm_store }}"
      ignore_unreachable: true
      failed_when: false
      when:
        - __dsm_opens | bool
        - not ansible_check_mode
      vars:
        __dsm_skip_if_silent: true
        __dsm_reuse_seconds: 30
      register: __dsm_event_log

    - name: Show how the inventory has to change
      kmsops.fortanix_dsm.show:
        details: "{{ __dsm_now.regrouping }}"
      when: __dsm_opens | bool and not ansible_check_mode
      vars:
        __dsm_now: "{{ __dsm_event_log | kmsops.fortanix_dsm.dsm_production(groups, hostvars, __dsm_node_groups, 'report') }}"

    - name: List what is done, and what is left until production is protected again
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.readiness
        tasks_from: protection.yml
      vars:
        readiness_store: "{{ __dsm_store }}"
        readiness_store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(__dsm_store) }}"
        readiness_cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting(__dsm_store) | string }}"
        __readiness_planned: "{{ carry_out_plan }}"
        # The summary has the first of these commands, and that leads to the others.
        __dsm_details_are_extra: true
      when: __dsm_opens | bool and not ansible_check_mode
