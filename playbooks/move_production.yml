# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    dsm_needed_groups: "{{ [__dsm_store_group] }}"
    dsm_needed_variables:
      dsm_address: "{{ __dsm_destination.hosts }}"

- name: Check where production moves to
  hosts: localhost:all
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Fail if it is not clear which hosts the move is about
      kmsops.fortanix_dsm.refuse:
        reasons: "{{ __dsm_checks | selectattr('refuse') | list }}"
      when: __dsm_checks | selectattr('refuse') | list | length > 0
      run_once: true
      vars:
        __dsm_checks:
          - refuse: "{{ __dsm_destination.unknown | length > 0 or __dsm_destination.hosts | length == 0 }}"
            code: HOST_UNKNOWN
            message: "the inventory has no host {{ __dsm_destination.unknown | join(', ') | default('to move to', true) }}"
            remedy: name hosts or groups, as in -e dsm_move_to=dsm_dr_nodes:dsm_spare_nodes. fail_back moves to dsm_home_nodes
          - refuse: "{{ ansible_limit | default('', true) | length > 0 }}"
            code: HOST_NOT_IN_LIMIT
            message: a move changes the hosts of both sites, also those that --limit excludes
            remedy: omit --limit

- name: Gather the state of all nodes
  ansible.builtin.import_playbook: private/observe.yml
  vars: {__dsm_nodes_only: true}

- name: Move production
  hosts: "{{ __dsm_destination.hosts | first | default('localhost') }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Let nodes join, redirect clients, and let the other nodes leave
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.carry_out
        rolespec_validate: false
      vars:
        carry_out_hosts: "{{ __dsm_destination.hosts }}"
        carry_out_goal:
          goal: move
          hosts: "{{ __dsm_destination.hosts }}"
          also_dead: "{{ __dsm_dead }}"
          move:
            target: "{{ (__dsm_destination.hosts | sort == __dsm_home | difference(__dsm_dead) | sort) | ternary('', __dsm_destination.hosts | join(':')) }}"
            home: "{{ inventory_hostname in __dsm_home }}"
            opens: "{{ 'dsm_open_service' | kmsops.fortanix_dsm._setting | bool }}"
            leaving: "{{ 'dsm_confirm' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm.dsm_items(' ,\n') }}"

    - name: Show the result
      kmsops.fortanix_dsm.show:
        answer: "{{ carry_out_plan.answer }}"

    - name: List what is done, and what is left until production is protected again
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.readiness
        tasks_from: protection.yml
      vars:
        readiness_store: "{{ __dsm_store }}"
        readiness_store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(__dsm_store) }}"
        readiness_cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting(__dsm_store) | string }}"
        __readiness_planned: "{{ carry_out_plan }}"
      when: not ansible_check_mode and carry_out_plan.around.facts.members | difference(__dsm_destination.hosts) | length == 0

    - name: Sign the events of this run
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.evidence
      vars:
        evidence_store: "{{ __dsm_store }}"
        evidence_required: false
      when:
        - "'dsm_evidence_key' | kmsops.fortanix_dsm._setting | length > 0"
        - carry_out_plan.done | length > 0
