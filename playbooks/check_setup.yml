# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Select the hosts
  ansible.builtin.import_playbook: private/select_hosts.yml
  vars: {__dsm_playbook: check_setup}

- name: Begin the job, if this is one in AWX
  ansible.builtin.import_playbook: private/begin_awx_job.yml

- name: Check the setup of each host
  hosts: "{{ 'setup_groups' | kmsops.fortanix_dsm._site }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  tasks:
    - name: Check programs, files, permissions and free disk space
      ansible.builtin.import_role:
        name: kmsops.fortanix_dsm.setup_check
        rolespec_validate: false

- name: Check whether the next playbooks would refuse to run
  ansible.builtin.import_playbook: private/check_next_playbooks.yml

# Runs even if no host was checked, which Ansible would report as success.
- name: Report all setup problems
  hosts: localhost:all
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  become: false
  tasks:
    - name: Evaluate the inventory and the host results
      ansible.builtin.import_role:
        name: kmsops.fortanix_dsm.setup_check
        tasks_from: report.yml
        rolespec_validate: false
