# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# schedule_jobs runs this playbook in a separate process, with a job's options and environment. It makes no changes.
- name: Select the hosts
  ansible.builtin.import_playbook: select_hosts.yml

- name: Check that the job targets the same cluster
  hosts: localhost:all
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [../vars/hosts.yml]
  become: false
  run_once: true
  tasks:
    - name: Fail if the job's options select different hosts
      ansible.builtin.fail:
        msg: The job's options select different hosts from this run. Select the cluster with -i, -e or --limit.
      no_log: false
      when: ('stores' | kmsops.fortanix_dsm._site + __dsm_nodes) | symmetric_difference(__dsm_scheduled_hosts) | length > 0

- name: Test the prerequisites of a scheduled job
  hosts: >-
    {{ ['dsm_store_group', 'dsm_second_store_group', 'dsm_backup_sources_group', 'dsm_nodes_group', 'dsm_dr_nodes_group']
       | map('kmsops.fortanix_dsm._setting') | select('in', groups) | list }}
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [../vars/hosts.yml]
  tasks:
    # This option overrides ControlPath, wherever it is set.
    - name: Disable the reuse of SSH connections
      ansible.builtin.set_fact:
        ansible_ssh_extra_args: >-
          {{ ansible_ssh_extra_args | default(lookup('ansible.builtin.config', 'ssh_extra_args', plugin_type='connection', plugin_name='ssh')) }}
          -S none

    - name: Fail if a secret cannot be read
      kmsops.fortanix_dsm.inventory_check:
        readable: [dsm_api_key, dsm_backup, dsm_bucket_credentials, dsm_heartbeat_url, dsm_recovery_backup]
      no_log: false
      when: inventory_hostname == __dsm_store

    - name: Log in, using sudo if the inventory requires it
      ansible.builtin.ping:
