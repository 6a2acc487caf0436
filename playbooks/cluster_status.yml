# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    dsm_if_outdated: report
    dsm_needed_groups: "{{ (__dsm_nodes | length > 0) | ternary([], [__dsm_dr_nodes_group]) }}"
    dsm_runs_on: "{{ [__dsm_nodes_group, __dsm_dr_nodes_group, __dsm_spare_nodes_group] }}"

- name: Show the status of production
  hosts: >-
    {{ (hostvars | default({})).localhost.__dsm_production.hosts | default([]) + [__dsm_store_group] }}
  strategy: ansible.builtin.linear
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    # Imported for speed, because including a role takes time for each host.
    - name: Query the nodes
      ansible.builtin.import_role:
        name: kmsops.fortanix_dsm.cluster_status
        rolespec_validate: false
      vars:
        cluster_status_nodes: "{{ hostvars.localhost.__dsm_production.hosts }}"
        cluster_status_store: "{{ __dsm_store }}"
        cluster_status_urgent: "{{ hostvars.localhost.__dsm_production.urgent }}"
      when: hostvars.localhost.__dsm_production.hosts | length > 0

- name: Ask all hosts what they are
  ansible.builtin.import_playbook: private/observe.yml

- name: Show the state of the DR nodes and spare nodes
  hosts: "{{ __dsm_dr_nodes_group }}:{{ __dsm_spare_nodes_group }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Plan what each playbook would do with the node
      kmsops.fortanix_dsm.plan:
        goal: status
        host: "{{ inventory_hostname }}"
        backup: "{{ dsm_backup_id | default('latest', true) | string }}"
        accept: "{{ dsm_accept | default([], true) | kmsops.fortanix_dsm.dsm_codes }}"
      register: node_state_planned

    - name: Show what the node is used for
      ansible.builtin.debug:
        msg: "{{ node_state_planned.state.lines | first }}"

    - name: Show details of what each playbook would do with a DR node
      ansible.builtin.debug:
        msg: "{{ node_state_planned.state.lines }}"
      when: __dsm_dr_nodes_group in group_names

- name: Show whether production could be recovered now
  hosts: "{{ __dsm_store_group }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  vars_files: [vars/hosts.yml]
  ignore_unreachable: true
  tasks:
    - name: Compare what is needed with what there is
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.readiness
      vars:
        # Without a DR node the state is clear, so do not wait for nodes that are down.
        readiness_members: "{{ hostvars.localhost.__dsm_production.hosts if readiness_dr_nodes | length > 0 else [] }}"
        readiness_dr_nodes: "{{ __dsm_dr_nodes }}"
        readiness_spare_nodes: "{{ __dsm_spare_nodes }}"
        readiness_metrics: ''
        readiness_output: ''

    - name: Show the verdict
      ansible.builtin.debug:
        msg: "{{ readiness_found.line }} Details: ansible-playbook -i inventory kmsops.fortanix_dsm.report_readiness"
