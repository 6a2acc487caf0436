# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# After a failover, production delivers with this account, so an outdated inventory must not change its password.
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    __dsm_playbook: create_recovery_account
    dsm_if_outdated: refuse

- name: Check the scp version on the DR nodes and spare nodes
  hosts: "{{ 'standby' | kmsops.fortanix_dsm._site | default('all:!all', true) }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Read the OpenSSH version
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.setup_check
        tasks_from: read_ssh_release.yml

# The inventory may have been copied from another cluster, so production itself identifies the account's owner.
- name: Read the production cluster's fingerprint
  hosts: "{{ __dsm_nodes | default('all:!all', true) }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Read which cluster the node belongs to
      kmsops.fortanix_dsm.cluster_info:
        timeout: 10
      failed_when: false
      ignore_unreachable: true
      vars:
        __dsm_skip_if_silent: true
      register: __dsm_account_owner

- name: Create the account to which a restored cluster delivers its backups
  hosts: "{{ __dsm_store | default('all:!all', true) }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Create the restricted account and test a delivery
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_store
        tasks_from: recovery_account.yml
      vars:
        __backup_store_account: >-
          {{ hostvars | kmsops.fortanix_dsm._read_account_options(inventory_hostname, 'standby' | kmsops.fortanix_dsm._site, __dsm_nodes) }}
        # Leave the rest of the store unchanged.
        __backup_store_is_partial: true
        backup_store_leave_timers: true
