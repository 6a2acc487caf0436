# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Without an inventory: ansible-playbook -i fra-dsm1, kmsops.fortanix_dsm.discover
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    __dsm_playbook: discover
    dsm_if_outdated: follow
    __dsm_tells_production: true

- name: Read a cluster and write its inventory
  hosts: "{{ 'discovery_groups' | kmsops.fortanix_dsm._site | join(':') }}"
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
        __discover_more_hosts: "{{ 'other_reached_hosts' | kmsops.fortanix_dsm._site }}"

    - name: Keep the appliances' answers if the site had no inventory
      ansible.builtin.include_tasks: private/tasks/keep_discovered_answers.yml
      when: "'discovery_groups' | kmsops.fortanix_dsm._site == ['all']"

    - name: Determine the operator's next step
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.carry_out
        tasks_from: find_next_step.yml
        rolespec_validate: false
      when: __dsm_store | length > 0 and inventory_hostname == ansible_play_hosts | first
      vars:
        __carry_out_has_changed: true
        __carry_out_wrote_inventory: true
