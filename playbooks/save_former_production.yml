# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The first thing to run once the old site has power. Changes no cluster.
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    dsm_needed_groups: "{{ [__dsm_store_group] }}"
    dsm_runs_on:
      - "{{ groups[__dsm_store_group] | default(['localhost'], true) | first }}"

- name: Ask all nodes what they are
  ansible.builtin.import_playbook: private/observe.yml
  vars: {__dsm_nodes_only: true}

- name: Keep what clients wrote to the former production after its last backup
  hosts: "{{ groups[__dsm_store_group] | default(['localhost'], true) | first }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Take, ship and pin a last backup
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.carry_out
        rolespec_validate: false
      vars:
        carry_out_goal: {goal: save_former, host: ''}

    - name: Show the result
      kmsops.fortanix_dsm.show:
        msg: "{{ carry_out_plan.answer }}"
      when: carry_out_plan.answer | length > 0
