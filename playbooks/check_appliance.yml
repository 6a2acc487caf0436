# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Without an inventory: ansible-playbook -i fra-dsm1,oor-dsm1, --become kmsops.fortanix_dsm.check_appliance
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    dsm_needed_groups: ["{{ groups | kmsops.fortanix_dsm.dsm_hosts_to_read(__dsm_nodes_group, []) | first }}"]
    dsm_runs_on: "{{ dsm_needed_groups }}"

- name: Compare the appliances with what the collection assumes
  hosts: "{{ groups | kmsops.fortanix_dsm.dsm_hosts_to_read(__dsm_nodes_group, __dsm_groups.values() | list + [__dsm_home_nodes_group]) | join(':') }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml, vars/setup.yml]
  vars:
    __dsm_answers_name: appliance-answers.json
  tasks:
    - name: Read how the host works
      kmsops.fortanix_dsm.appliance_info:
        config_path: "{{ 'dsm_config_path' | kmsops.fortanix_dsm._setting }}"
        store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting }}"
        kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting }}"
        api_address: "{{ 'dsm_address' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
        api_host: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
        ca_path: "{{ 'dsm_node_api_ca' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
        appliance: "{{ 'dsm_appliance' | kmsops.fortanix_dsm._setting }}"
      ignore_unreachable: true
      failed_when: false
      register: __dsm_appliance_read

    - name: Find out where DSM delivers its backups
      ansible.builtin.set_fact:
        __dsm_delivery_paths: "{{ (hostvars | kmsops.fortanix_dsm._appliance_read(ansible_play_hosts_all)).delivery_paths }}"
      run_once: true

    - name: List the deliveries
      kmsops.fortanix_dsm.appliance_info:
        deliveries: "{{ __dsm_delivery_paths }}"
        store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting }}"
        kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting }}"
        api_address: "{{ 'dsm_address' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
        api_host: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
        ca_path: "{{ 'dsm_node_api_ca' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
        appliance: "{{ 'dsm_appliance' | kmsops.fortanix_dsm._setting }}"
      ignore_unreachable: true
      failed_when: false
      when:
        - __dsm_delivery_paths | length > 0
        - not __dsm_appliance_read.answers.installed | default(true)
      register: __dsm_deliveries_read

    - name: Report
      run_once: true
      block:
        - name: Compare the answers with the guesses
          ansible.builtin.set_fact:
            __dsm_appliance_report: "{{ hostvars | kmsops.fortanix_dsm._appliance_read(ansible_play_hosts_all) }}"

        - name: Fail if no appliance has answered
          ansible.builtin.fail:
            msg: >-
              NO_APPLIANCE: no host that has sdkms-cluster was read. {{ __dsm_appliance_report.unread | join('; ') }}
              What to do: name a member of the cluster and the DR node, and add --become.
          when: not __dsm_appliance_report.has_nodes

        - name: Write the answers to a file
          ansible.builtin.import_tasks: private/write_answers.yml

        - name: Show the result
          kmsops.fortanix_dsm.show:
            answer: "{{ __dsm_appliance_report.summary }}"

        - name: Show the settings
          kmsops.fortanix_dsm.show:
            msg: "{{ __dsm_appliance_report.to_paste + __dsm_answers_told }}"
