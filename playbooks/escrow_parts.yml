# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    dsm_if_outdated: follow
    dsm_needed_groups: "{{ [__dsm_nodes_group, __dsm_store_group] }}"
    dsm_runs_on: "{{ [__dsm_store_group] }}"

- name: Store encrypted copies of config.yaml and the Kubernetes secrets
  hosts: "{{ __dsm_store_group }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Encrypt config.yaml and copy it to the store
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_parts
