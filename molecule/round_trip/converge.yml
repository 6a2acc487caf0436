# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Move production to the other site and back
  hosts: localhost
  gather_facts: false
  module_defaults:
    ansible.builtin.command:
      chdir: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
  vars:
    with_client: lab/lab load --interval 5 --during
    to_the_end: -e dsm_open_service=true -e dsm_accepted_by=Ada
    fail_back: kmsops.fortanix_dsm.fail_back -e dsm_confirm=dr1,spare1,spare2 -e dsm_attested_by=Ada
  tasks:
    - name: Let the stand-in adapt the replication
      ansible.builtin.command: lab/lab fault clear
      changed_when: true

    - name: Move production to the other site
      ansible.builtin.command: >-
        {{ with_client }} molecule/play kmsops.fortanix_dsm.move_production -e dsm_move_to=dsm_dr_nodes:dsm_spare_nodes
        -e dsm_confirm={{ groups['dsm_nodes'] | join(',') }} {{ to_the_end }}
      changed_when: true

    - name: Move production home
      ansible.builtin.command: "{{ with_client }} molecule/play {{ fail_back }} {{ to_the_end }}"
      changed_when: true

    - name: Decrypt every acknowledged value at home
      ansible.builtin.command: lab/lab load --prove {{ groups['dsm_nodes'] | join(' ') }}
      changed_when: false
