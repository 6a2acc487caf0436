# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory
  ansible.builtin.import_playbook: check_inventory.yml
  vars:
    dsm_if_outdated: refuse
    dsm_needed_groups: "{{ [__dsm_store_group] }}"
    dsm_runs_on: "{{ [__dsm_store_group] }}"
    __dsm_deletes_backups: true

- name: Delete expired backups
  hosts: "{{ __dsm_store_group }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [vars/hosts.yml]
  tasks:
    - name: Stop if a mistake in the settings would delete too many backups
      ansible.builtin.import_tasks: private/tasks/check_retention_settings.yml

    # A timer's inventory contains no nodes.
    - name: Read production's DSM version, which timer jobs cannot record
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.witnesses
        rolespec_validate: false
      when:
        - __dsm_nodes | length > 0
        - __dsm_event_log.folded | default({}) | kmsops.fortanix_dsm._has_unknown_releases
      vars:
        witnesses_members: "{{ __dsm_nodes }}"
        witnesses_one_is_enough: true

    - name: Apply the retention policy to the stored backups
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_prune
      vars:
        __dsm_seen_production: "{{ witnesses_cluster | default({}) }}"
