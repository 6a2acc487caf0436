# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    dsm_if_outdated: report
    dsm_needed_groups: "{{ (__dsm_nodes | length > 0) | ternary([], [__dsm_dr_nodes_group]) }}"
    dsm_runs_on: "{{ [__dsm_nodes_group, __dsm_dr_nodes_group, __dsm_spare_nodes_group] }}"
    __dsm_tells_production: true

- name: Gather the state of all hosts
  ansible.builtin.import_playbook: private/observe.yml

# Runs on all hosts, so that --limit cannot skip it, but connects to none.
- name: Ask the planner which cluster is production, and which one clients use
  hosts: localhost:all
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  run_once: true
  tasks:
    - name: Show which cluster is production, and who serves clients
      ansible.builtin.import_tasks: private/tasks/show_production.yml

# With localhost, the run goes on to the status even if all other hosts fail here.
- name: Show the state of the DR nodes and spare nodes, and whether production could be recovered now
  hosts: "{{ __dsm_dr_nodes_group }}:{{ __dsm_spare_nodes_group }}:{{ __dsm_store_group }}:localhost"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  ignore_unreachable: true
  tasks:
    - name: Show the state of each DR node and spare node
      ansible.builtin.import_tasks: private/tasks/show_standby_node.yml

    - name: Show whether production could be recovered now
      when: __dsm_store_group in group_names
      block:
        - name: Compare what is needed with what there is
          ansible.builtin.include_role:
            name: kmsops.fortanix_dsm.readiness
          vars:
            # Without a DR node the state is clear, so do not wait for nodes that are down.
            readiness_members: "{{ hostvars.localhost.__dsm_advice.hosts | kmsops.fortanix_dsm._from_host if readiness_dr_nodes | length > 0 else [] }}"
            readiness_dr_nodes: "{{ __dsm_dr_nodes }}"
            readiness_spare_nodes: "{{ __dsm_spare_nodes }}"
            readiness_metrics: ''
            readiness_output: ''

        - name: Show the verdict
          kmsops.fortanix_dsm.show:
            msg: "{{ readiness_found.line }} Details: ansible-playbook -i inventory kmsops.fortanix_dsm.report_readiness"

# This comes last, because its queries of single nodes replace those of all endpoints, which plans need.
- name: Show the status of production
  hosts: >-
    {{ (hostvars | default({})).localhost.__dsm_advice.hosts | default([]) | kmsops.fortanix_dsm._from_host + [__dsm_store_group] }}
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
        cluster_status_store: "{{ __dsm_store }}"
        cluster_status_urgent: "{{ hostvars.localhost.__dsm_advice.urgent | kmsops.fortanix_dsm._from_host }}"
        __cluster_status_responding: >-
          {{ __dsm_standby | map('extract', hostvars, ['node_state_planned', 'state']) | select('defined')
             | rejectattr('silence', 'defined') | map(attribute='node') | list | kmsops.fortanix_dsm._from_host }}
        __cluster_status_alone: "{{ hostvars.localhost.__dsm_advice.alone | kmsops.fortanix_dsm._from_host }}"
      when: hostvars.localhost.__dsm_advice.hosts | length > 0
