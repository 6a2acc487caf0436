# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    dsm_if_outdated: follow
    dsm_needed_groups: "{{ [__dsm_backup_sources_group, __dsm_store_group] }}"
    # Fetch the backup list together with the event log, so that the log is read only once.
    __dsm_needs_backups: true
    dsm_runs_on: "{{ [__dsm_store_group] }}"
    # A typo must not stop shipping. The run fails at its end instead.
    __dsm_tolerates_typos: true

- name: Gather the state of all hosts
  ansible.builtin.import_playbook: private/observe.yml

- name: Ship backups to the store
  hosts: "{{ __dsm_store_group }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Set up the store and its access to the delivery hosts
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_store

    - name: Observe the store again if it has a new directory or a new Python environment
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.carry_out
        tasks_from: ask_api_and_store.yml
        rolespec_validate: false
      vars:
        __carry_out_ask: {reuse: 60}
      when: backup_store_plan | intersect(['directories', 'python']) | length > 0 and not ansible_check_mode

    - name: Plan the shipment
      ansible.builtin.import_role:
        name: kmsops.fortanix_dsm.backup_ship
        tasks_from: plan.yml
        rolespec_validate: false

    - name: Determine the operator's next step
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.carry_out
        tasks_from: find_next_step.yml
        rolespec_validate: false
      vars:
        __carry_out_looks: []

    - name: Ship new backups
      block:
        - name: Stop if the plan is refused, and show it in check mode
          ansible.builtin.import_role:
            name: kmsops.fortanix_dsm.backup_ship
            tasks_from: check_plan.yml
            rolespec_validate: false

        - name: Pull, store and verify new backups
          ansible.builtin.include_role:
            name: kmsops.fortanix_dsm.backup_ship
          vars:
            __backup_ship_around: "{{ __dsm_planned.around }}"
            __backup_ship_missing: "{{ __dsm_planned.around.missing_backups }}"
            __backup_ship_listed: "{{ carry_out_stored.delivered | default({}) }}"

        - name: Fail if a delivery host's SSH host key differs from the pinned key
          kmsops.fortanix_dsm.refuse:
            reasons: "{{ __dsm_changed_host_keys }}"
            accepted: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting }}"
            is_refusal: false
          no_log: false
          when: __dsm_changed_host_keys | length > 0
      always:
        # This is not a refusal, because after a failover the backups come from a different source.
        - name: Explain why a failed shipment did not query the delivery hosts
          kmsops.fortanix_dsm.show:
            warning: >-
              {{ groups | kmsops.fortanix_dsm._check_inventory([], {'dsm_backup_source': [__dsm_backup_sources_group]}, hostvars) }}
          no_log: false
          when: backup_ship_backups is not defined and __dsm_deliveries | length == 0

        - name: Update the next step if the shipment failed or may have completed that step
          when: backup_ship_backups is not defined or __dsm_outlook.awaits_backup
          ansible.builtin.include_role:
            name: kmsops.fortanix_dsm.carry_out
            tasks_from: find_next_step.yml
            rolespec_validate: false

    - name: Fail if an option was ignored, now that the backups are safe
      kmsops.fortanix_dsm.option_check:
      no_log: false
      run_once: true
