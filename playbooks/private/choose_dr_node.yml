# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Runs on all hosts, so that --limit cannot skip it, but connects to none.
- name: Choose the DR node
  hosts: localhost:all
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [../vars/hosts.yml]
  become: false
  tasks:
    - name: Choose among the DR nodes, unless the command names one
      kmsops.fortanix_dsm.dr_node_choice:
        is_rehearsal: "{{ __dsm_playbook == 'rehearse' }}"
      no_log: false
      run_once: true
      vars: {__dsm_just_observed: true}
