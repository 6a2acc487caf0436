# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    __dsm_playbook: abort_recovery
    dsm_if_outdated: follow
    # This run may change which cluster is production.
    __dsm_tells_production: true

- name: Gather the state of all nodes
  ansible.builtin.import_playbook: private/observe.yml
  vars: {__dsm_nodes_only: true}

- name: Cancel a recovery after a false alarm
  hosts: "{{ 'dr_node' | kmsops.fortanix_dsm._site }}"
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
