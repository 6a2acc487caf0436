# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    dsm_if_outdated: follow
    dsm_needed_groups: "{{ [__dsm_nodes_group, __dsm_store_group] + ([] if __dsm_named_dr_host else [__dsm_dr_nodes_group]) }}"
    dsm_needed_variables:
      dsm_address: ["{{ __dsm_dr_host }}"]
    dsm_runs_on: ["{{ __dsm_dr_host }}"]
    # This run may change which cluster is production.
    __dsm_tells_production: true

- name: Gather the state of all nodes
  ansible.builtin.import_playbook: private/observe.yml
  vars: {__dsm_nodes_only: true}

- name: Cancel a recovery after a false alarm
  hosts: "{{ __dsm_dr_host }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Wipe the restored cluster and return its nodes to standby
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.abort_recovery

- name: Check that the run has reached its goal
  ansible.builtin.import_playbook: private/check_goal.yml
