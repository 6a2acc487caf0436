# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# schedule_jobs starts this in a process of its own, with the options and the environment of a job. It changes nothing.
- name: Select the hosts
  ansible.builtin.import_playbook: select_hosts.yml

- name: Check that a job is for the same cluster
  hosts: localhost:all
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [../vars/hosts.yml]
  become: false
  run_once: true
  tasks:
    - name: Fail if the options of a job lead to other hosts
      ansible.builtin.fail:
        msg: Its options lead to other hosts than this run has. Choose the cluster with -i, -e or --limit.
      no_log: false
      when: (groups[__dsm_store_group] | default([]) + __dsm_nodes) | symmetric_difference(__dsm_scheduled_hosts) | length > 0

- name: Try what a scheduled job needs
  hosts: "{{ [__dsm_store_group, __dsm_backup_sources_group, __dsm_nodes_group, __dsm_dr_nodes_group] | select('in', groups) | list }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [../vars/hosts.yml]
  tasks:
    # This option wins over each ControlPath, wherever that is set.
    - name: Do without the connections that SSH has kept
      ansible.builtin.set_fact:
        ansible_ssh_extra_args: >-
          {{ ansible_ssh_extra_args | default(lookup('ansible.builtin.config', 'ssh_extra_args', plugin_type='connection', plugin_name='ssh')) }}
          -S none

    - name: Fail if a secret cannot be read
      kmsops.fortanix_dsm.refuse:
        reasons: "{{ __dsm_unreadable }}"
      no_log: false
      when:
        - inventory_hostname == __dsm_store
        - __dsm_unreadable | length > 0
      vars:
        __dsm_unreadable: >-
          {{ ['dsm_api_key', 'dsm_backup', 'dsm_bucket_credentials', 'dsm_heartbeat_url', 'dsm_recovery_backup'] | kmsops.fortanix_dsm._check_settings }}

    - name: Log in, with sudo where the inventory asks for it
      ansible.builtin.ping:
