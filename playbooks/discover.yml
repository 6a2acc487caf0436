# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Without an inventory: ansible-playbook -i fra-dsm1, kmsops.fortanix_dsm.discover
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    dsm_if_outdated: follow
    dsm_needed_groups: ["{{ 'groups_to_read' | kmsops.fortanix_dsm._choose_target | first }}"]
    dsm_runs_on: "{{ dsm_needed_groups }}"
    __dsm_tells_production: true

- name: Read a cluster and write its inventory
  hosts: "{{ 'groups_to_read' | kmsops.fortanix_dsm._choose_target('dsm_home_nodes_group') | join(':') }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Read the nodes and write hosts.yml and group_vars
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.discover
        # Validation would evaluate the commands, whose templates may use variables that exist only on DSM nodes.
        rolespec_validate: false
      vars:
        # AWX jobs also connect to these hosts and need their host keys.
        __discover_more_hosts: >-
          {{ groups[__dsm_second_store_group] | default([]) + groups[__dsm_watch_group] | default([])
             + ['dsm_control_host', 'dsm_api_host', 'dsm_isolate_host', 'dsm_open_service_host', 'dsm_client_host']
             | map('kmsops.fortanix_dsm._setting') | select('in', groups['all']) | list }}

    - name: Determine the operator's next step
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.carry_out
        tasks_from: find_next_step.yml
        rolespec_validate: false
      when: __dsm_store | length > 0 and inventory_hostname == ansible_play_hosts | first
      vars:
        __carry_out_has_changed: true
        __carry_out_wrote_inventory: true
