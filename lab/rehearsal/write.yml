# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Write through one node of production
  hosts: "{{ through }}"
  gather_facts: false
  tasks:
    - name: Write a canary
      kmsops.fortanix_dsm.canary:
        endpoint:
          address: "{{ dsm_address }}"
          host: "{{ dsm_service_name }}"
        ca_path: "{{ dsm_api_ca }}"
        api_key: "{{ dsm_api_key }}"
        state: written
      delegate_to: localhost
      vars:
        ansible_become: false
      failed_when: false
