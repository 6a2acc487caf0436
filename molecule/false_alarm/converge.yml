# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Disconnect the region of the DR node
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Isolate the region of the DR node
      ansible.builtin.command:
        argv: ["{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}/lab/lab", isolate, oor]
      changed_when: true

- name: Restore the backup while production is unreachable
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.fail_over

- name: Reconnect the region of the DR node
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Restore the network of the region
      ansible.builtin.command:
        argv: ["{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}/lab/lab", heal, oor]
      changed_when: true

- name: Make the token of the recovery
  ansible.builtin.import_playbook: ../token.yml

# A run needs no token for a cluster that it has created itself and has kept isolated, and takes no last backup of it.
- name: Cancel the recovery
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Cancel the recovery in a run of its own
      ansible.builtin.command:
        argv:
          - "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}/molecule/play"
          - kmsops.fortanix_dsm.abort_recovery
          - --extra-vars=dsm_attested_by='the story' dsm_accept={{ token }}
      changed_when: true

- name: Prepare the DR node again
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.prepare_dr_node

- name: Lose production
  ansible.builtin.import_playbook: ../lose_production.yml

- name: Restore the backup and redirect clients
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.fail_over
  vars:
    dsm_open_service: true
    dsm_accepted_by: the story
