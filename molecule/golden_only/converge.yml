# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Delete the sealed master key of every node that is removed
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Set this behaviour of DSM
      ansible.builtin.command:
        argv: ["{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}/lab/lab", fault, set, remove-purges-sealed-row]
      changed_when: true

- name: Configure backups and prepare the DR node
  ansible.builtin.import_playbook: ../default/converge.yml

- name: Wait for a scheduled backup of production
  ansible.builtin.import_playbook: ../../lab/rehearsal/scheduled_backup.yml

- name: Ship the scheduled backup
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.ship_backups

- name: Rehearse the recovery
  hosts: localhost
  gather_facts: false
  become: false
  tasks:
    - name: Run rehearse, which must advise to prepare the node regularly
      ansible.builtin.command:
        argv: ["{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}/molecule/play", kmsops.fortanix_dsm.rehearse]
      changed_when: true
      register: rehearsed
      failed_when: >-
        rehearsed.rc != 0 or 'dr1 can only decrypt golden backups' not in unwrapped
        or 'prepare the node every 3 days' not in unwrapped
      vars:
        unwrapped: "{{ rehearsed.stdout.split() | join(' ') }}"

- name: Check that other playbooks give the same advice
  ansible.builtin.import_playbook: ../ask.yml
  vars:
    asked:
      - {playbook: cluster_status, rc: 0, says: [&only dr1 can only decrypt golden backups, &advice prepare the node every 3 days]}
      - {playbook: prepare_dr_node, rc: 0, would_change: true, says: [*only, *advice, 1. join dr1 to production]}

- name: Wait for another scheduled backup, which was never tried
  ansible.builtin.import_playbook: ../../lab/rehearsal/scheduled_backup.yml

- name: Ship the newest backup
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.ship_backups

- name: Lose production
  ansible.builtin.import_playbook: ../lose_production.yml

- name: Restore the newest backup that opens
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.fail_over
