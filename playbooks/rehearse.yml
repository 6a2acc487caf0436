# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    __dsm_playbook: rehearse
    dsm_if_outdated: refuse
    __dsm_needs_backups: true

- name: Gather the state of all nodes
  ansible.builtin.import_playbook: private/observe.yml
  vars: {__dsm_nodes_only: true}

- name: Choose the listed DR node with the oldest proof
  ansible.builtin.import_playbook: private/choose_dr_node.yml
  vars: {__dsm_playbook: rehearse}

- name: Rehearse the recovery while production is running
  hosts: "{{ 'chosen_dr_node' | kmsops.fortanix_dsm._site or 'rehearsal_node' | kmsops.fortanix_dsm._site }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Rehearse and sign the evidence
      block:
        - name: Restore on the isolated node, check the canary keys and wipe the node
          ansible.builtin.include_role:
            name: kmsops.fortanix_dsm.rehearsal
          vars:
            __rehearsal_chosen: "{{ 'rehearsal_hosts' | kmsops.fortanix_dsm._site }}"
      always:
        # Elsewhere, a failure to sign is only a warning.
        - name: Fail if the evidence cannot be signed
          ansible.builtin.include_role:
            name: kmsops.fortanix_dsm.evidence
          vars:
            evidence_store: "{{ __dsm_store }}"
          when:
            - "'dsm_evidence_key' | kmsops.fortanix_dsm._setting | length > 0"
            - not ansible_check_mode

- name: Check that the run has reached its goal
  ansible.builtin.import_playbook: private/check_goal.yml
