# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    __dsm_playbook: fail_over
    dsm_if_outdated: follow
    # Fetch the backup list together with the event log, which saves a module call.
    __dsm_needs_backups: true

- name: Gather the state of all nodes
  ansible.builtin.import_playbook: private/observe.yml
  vars: {__dsm_nodes_only: true}

- name: Avoid a rollback node that the command has not named
  ansible.builtin.import_playbook: private/choose_dr_node.yml
  vars: {__dsm_playbook: fail_over}

- name: Restore the newest backup on the DR node, and redirect clients if dsm_open_service is set
  hosts: "{{ 'chosen_dr_node' | kmsops.fortanix_dsm._site or 'failover_node' | kmsops.fortanix_dsm._site }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  vars:
    __dsm_recovery_began: "{{ hostvars.localhost.__dsm_began | kmsops.fortanix_dsm._from_host }}"
  tasks:
    - name: Create a new cluster, restore the backup and check the canary keys
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.dr_restore
      vars:
        # Readiness has checked these hosts, so role options in the inventory must not replace them.
        dr_restore_hosts: "{{ __dsm_dr_nodes }}"
        dr_restore_store: "{{ __dsm_store }}"
      when: not 'dsm_open_service' | kmsops.fortanix_dsm._setting

    - name: Redirect clients, record the acceptance and enable backups
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.open_service
      vars:
        open_service_store: "{{ __dsm_store }}"
        __open_service_may_restore: "{{ not 'failover_member' | kmsops.fortanix_dsm._site }}"
      when: "'dsm_open_service' | kmsops.fortanix_dsm._setting"

- name: Check that the run has reached its goal
  ansible.builtin.import_playbook: private/check_goal.yml
