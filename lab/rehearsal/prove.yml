# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the restored cluster through every node
  hosts: dsm_dr_nodes[0]:dsm_spare_nodes
  gather_facts: false
  vars:
    node_address: "{{ hostvars[inventory_hostname].dsm_address | default(hostvars[inventory_hostname].ansible_host) }}"
  tasks:
    - name: Read the state of the restored cluster
      kmsops.fortanix_dsm.cluster_info:
      run_once: true

    - name: Gather the health status of every node
      kmsops.fortanix_dsm.health_info:
        ca_path: "{{ dsm_api_ca }}"
        endpoints:
          - name: "{{ inventory_hostname }}"
            address: "{{ node_address }}"
            host: "{{ dsm_service_name }}"
      delegate_to: localhost
      vars:
        ansible_become: false

    - name: Check the canary keys through every node
      kmsops.fortanix_dsm.canary:
        endpoint:
          address: "{{ node_address }}"
          host: "{{ dsm_service_name }}"
        ca_path: "{{ dsm_api_ca }}"
        api_key: "{{ dsm_api_key }}"
        state: proved
      delegate_to: localhost
      vars:
        ansible_become: false
