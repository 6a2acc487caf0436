# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    dsm_if_outdated: refuse
    dsm_needed_groups:
      - "{{ dsm_backup_sources_group | default('dsm_backup_sources', true) }}"
      - "{{ dsm_store_group | default('dsm_store', true) }}"
    dsm_runs_on:
      - "{{ dsm_store_group | default('dsm_store', true) }}"

- name: Delete shipped backups from the delivery hosts
  hosts: "{{ dsm_store_group | default('dsm_store', true) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Verify the stored copies and delete the originals
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.source_clean
      vars:
        source_clean_sources: "{{ __dsm_deliveries }}"
