# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    dsm_if_outdated: refuse
    dsm_needed_groups: "{{ [__dsm_nodes_group] }}"
    dsm_runs_on: "{{ [__dsm_nodes_group] }}"

- name: Compare config.yaml on all nodes
  hosts: "{{ __dsm_nodes_group }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Read config.yaml and what would change in it
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_config
        tasks_from: look.yml

    - name: Fail if the files cannot be changed
      kmsops.fortanix_dsm.refuse:
        reasons: "{{ __dsm_config_problems }}"
      when: __dsm_config_problems | length > 0
      run_once: true
      vars:
        __dsm_config_problems: >-
          {{ ansible_play_hosts_all | map('extract', hostvars, 'backup_config_look')
             | kmsops.fortanix_dsm.dsm_config_problems(ansible_play_hosts_all, 'dsm_config_path' | kmsops.fortanix_dsm._setting) }}

    - name: Select the node whose file is applied
      ansible.builtin.set_fact:
        __dsm_config_first: >-
          {{ ansible_play_hosts_all | map('extract', hostvars, 'backup_config_look')
             | kmsops.fortanix_dsm.dsm_config_first(ansible_play_hosts_all) }}

- name: Configure the backups of production
  hosts: "{{ __dsm_nodes_group }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  vars_files: [vars/hosts.yml]
  any_errors_fatal: true
  tasks:
    - name: Set the backup sections of config.yaml and apply them
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_config
      when: inventory_hostname == __dsm_config_first

    - name: Set the same backup sections on the other nodes
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_config
      vars:
        backup_config_apply: false
      when:
        - inventory_hostname != __dsm_config_first
        - backup_config_look.config is defined

    - name: Show what comes next
      kmsops.fortanix_dsm.show:
        msg: "{{ __dsm_is_first_day | ternary(__dsm_on_the_first_day, __dsm_later) }}"
      vars:
        __dsm_is_first_day: "{{ hostvars.localhost.__dsm_production.generation | default(0) | kmsops.fortanix_dsm._from_host == 0 }}"
        __dsm_on_the_first_day: >-
          Next: test the DR node, unless it is prepared: ansible-playbook -i inventory kmsops.fortanix_dsm.test_dr_node -e dsm_confirm=HOST
        __dsm_later: >-
          Next: see what is left until production is protected: ansible-playbook -i inventory kmsops.fortanix_dsm.report_readiness
      run_once: true
      when: not ansible_check_mode
