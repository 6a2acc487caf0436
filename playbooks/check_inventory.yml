# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# plugins/plugin_utils/_inventory/playbook_needs.py lists what each playbook needs, by its name in __dsm_playbook.
- name: Select the hosts
  ansible.builtin.import_playbook: private/select_hosts.yml

# Runs on all hosts, so that --limit cannot skip it, but connects to none.
- name: Check the inventory
  hosts: localhost:all
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  become: false
  tasks:
    - name: Fail if the inventory or the limit is invalid for this playbook
      kmsops.fortanix_dsm.inventory_check:
        playbook: "{{ __dsm_playbook | default('') }}"
        is_status: "{{ __dsm_is_status | default(false) }}"
      no_log: false
      run_once: true

    - name: End the play, unless tags skip this task
      ansible.builtin.meta: end_play

    - name: Fail if the selected tags leave nothing to do
      kmsops.fortanix_dsm.tag_check:
      no_log: false
      run_once: true
      tags: always

- name: Begin the job, if this is one in AWX
  ansible.builtin.import_playbook: private/begin_awx_job.yml

- name: Determine which hosts are production
  ansible.builtin.import_playbook: private/find_production.yml
