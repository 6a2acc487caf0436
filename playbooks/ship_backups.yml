# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    __dsm_playbook: ship_backups
    dsm_if_outdated: follow
    # Fetch the backup list together with the event log, so that the log is read only once.
    __dsm_needs_backups: true

- name: Gather the state of all hosts
  ansible.builtin.import_playbook: private/observe.yml

- name: Set up the store
  hosts: "{{ 'dsm_store_group' | kmsops.fortanix_dsm._setting }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Set up the store and its access to the delivery hosts
      ansible.builtin.import_role:
        name: kmsops.fortanix_dsm.backup_store
        tasks_from: for_playbook.yml
        rolespec_validate: false

    - name: End the play unless the store has a new directory or a new Python environment
      ansible.builtin.meta: end_host
      when: ansible_check_mode or backup_store_plan | intersect(['directories', 'python']) | length == 0

    - name: Observe the store again
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.carry_out
        tasks_from: ask_api_and_store.yml
        rolespec_validate: false
      vars:
        __carry_out_ask: {reuse: 60}

- name: Ship backups to the store
  hosts: "{{ 'dsm_store_group' | kmsops.fortanix_dsm._setting }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Plan the shipment
      ansible.builtin.import_role:
        name: kmsops.fortanix_dsm.backup_ship
        tasks_from: plan.yml
        rolespec_validate: false

    - name: Determine the operator's next step
      kmsops.fortanix_dsm.site_outlook:
        store: "{{ __dsm_store }}"
      no_log: false
      register: __dsm_outlook

    - name: Ship new backups
      block:
        - name: Pull, store and verify new backups
          ansible.builtin.import_role:
            name: kmsops.fortanix_dsm.backup_ship
            tasks_from: for_playbook.yml
            rolespec_validate: false
      always:
        - name: Report a failed shipment, a completed step or a changed SSH host key
          ansible.builtin.include_tasks: private/tasks/finish_shipment.yml
          when: backup_ship_backups is not defined or __dsm_outlook.awaits_backup or __dsm_changed_host_keys | length > 0

    - name: Fail if an option was ignored, now that the backups are safe
      kmsops.fortanix_dsm.option_check:
      no_log: false
      run_once: true
