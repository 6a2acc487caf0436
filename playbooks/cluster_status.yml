# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    __dsm_playbook: cluster_status
    dsm_if_outdated: report
    # Fetch the backup list together with the event log, which saves a module call.
    __dsm_needs_backups: true
    __dsm_tells_production: true
    __dsm_is_status: true

- name: Gather the state of all hosts
  ansible.builtin.import_playbook: private/observe.yml
  vars:
    __dsm_is_status: true

- name: Determine which cluster is production and which cluster clients are using
  ansible.builtin.import_playbook: private/assess_site.yml
  vars:
    __dsm_is_status: true

# The other hosts let the run continue to the status even if the store fails here.
- name: Show whether production could be recovered now
  hosts: "{{ ['dsm_store_group', 'dsm_dr_nodes_group', 'dsm_spare_nodes_group'] | map('kmsops.fortanix_dsm._setting') | join(':') }}:localhost"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  vars: {__dsm_is_status: true}
  tasks:
    - name: End the play on all hosts except a store that responds
      ansible.builtin.meta: end_host
      when: inventory_hostname not in 'stores' | kmsops.fortanix_dsm._site or inventory_hostname == __dsm_event_log.no_response | default('')

    - name: Check the recovery prerequisites
      ansible.builtin.import_role:
        name: kmsops.fortanix_dsm.readiness
        tasks_from: for_status.yml
        rolespec_validate: false

# A limit may leave only standby nodes, but the status must still be shown.
- name: Show the status of production
  hosts: >-
    {{ ('status' | kmsops.fortanix_dsm._site).hosts + ['dsm_store_group' | kmsops.fortanix_dsm._setting]
       + (['dsm_dr_nodes_group', 'dsm_spare_nodes_group'] | map('kmsops.fortanix_dsm._setting') | list if ansible_limit is defined else []) }}
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  vars: {__dsm_is_status: true}
  tasks:
    - name: Query the nodes
      ansible.builtin.import_role:
        name: kmsops.fortanix_dsm.cluster_status
        tasks_from: for_status.yml
        rolespec_validate: false
      vars:
        cluster_status_nodes: "{{ ('status' | kmsops.fortanix_dsm._site).hosts }}"
      when: cluster_status_nodes | length > 0
