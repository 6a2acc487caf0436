# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    __dsm_playbook: report_readiness
    dsm_if_outdated: report
    # Fetch the backup list together with the event log, so that the log is read only once.
    __dsm_needs_backups: true
    __dsm_tells_production: true

- name: Gather the state of all hosts
  ansible.builtin.import_playbook: private/observe.yml

- name: Report whether production could be recovered now
  hosts: "{{ 'dsm_store_group' | kmsops.fortanix_dsm._setting }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  ignore_unreachable: true
  tasks:
    - name: Check the recovery prerequisites
      ansible.builtin.import_role:
        name: kmsops.fortanix_dsm.readiness
        tasks_from: for_report.yml
        rolespec_validate: false

    - name: Write and sign the page, and show the verdict
      ansible.builtin.import_tasks: private/tasks/publish_readiness.yml

- name: Send the heartbeat
  ansible.builtin.import_playbook: private/send_heartbeat.yml
