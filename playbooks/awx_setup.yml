# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Creates the objects listed in vars/awx_kit.yml. Contacts only AWX, not the inventory hosts.
- name: Select the hosts
  ansible.builtin.import_playbook: private/select_hosts.yml
  vars: {__dsm_playbook: awx_setup}

- name: Set up AWX
  hosts: localhost
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  vars:
    # Set here, because the inventory may set these variables for all hosts.
    ansible_connection: local
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Fail if something is missing
      kmsops.fortanix_dsm.awx_settings_check:
        kit: "{{ playbook_dir }}/vars/awx_kit.yml"
      no_log: false

    # Included at runtime, because Ansible cannot parse these tasks if the collection awx.awx is missing.
    - name: Create or update the AWX objects
      ansible.builtin.include_tasks: "{{ playbook_dir }}/private/awx/apply.yml"

    - name: Show the result
      kmsops.fortanix_dsm.show:
        result: AWX is set up with the job templates, workflows and schedules for this site.
      no_log: false
      when: not ansible_check_mode
