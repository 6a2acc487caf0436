# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    __dsm_playbook: configure_backup
    dsm_if_outdated: refuse

- name: Compare config.yaml on all nodes
  hosts: "{{ 'dsm_nodes_group' | kmsops.fortanix_dsm._setting }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Read config.yaml and determine the required changes
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_config
        tasks_from: look.yml

    - name: Compare the files and select the node whose file will be applied
      kmsops.fortanix_dsm.config_comparison:
        hosts: "{{ ansible_play_hosts_all }}"
      no_log: false
      run_once: true
      register: __dsm_config_choice

- name: Configure production backups
  hosts: "{{ 'dsm_nodes_group' | kmsops.fortanix_dsm._setting }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  vars_files: [vars/hosts.yml]
  any_errors_fatal: true
  tasks:
    - name: Set the backup sections of config.yaml and apply them
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_config
      vars:
        __backup_config_tests_login: true
      when: inventory_hostname == __dsm_config_choice.first

    - name: Set the same backup sections on the other nodes
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_config
      vars:
        backup_config_apply: false
      when:
        - inventory_hostname != __dsm_config_choice.first
        - backup_config_look.config is defined

    - name: Determine the operator's next step
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.carry_out
        tasks_from: find_next_step.yml
        rolespec_validate: false
      when:
        - not ansible_check_mode
        - __dsm_store | length > 0
        - inventory_hostname == __dsm_config_choice.first
      vars:
        __carry_out_has_changed: true
        __carry_out_needs_step: true
