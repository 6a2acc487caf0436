# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Gather the cluster state from the members
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.witnesses
    rolespec_validate: false
  vars:
    witnesses_members: "{{ backup_parts_members }}"
    witnesses_one_is_enough: true

- name: Inspect the member
  delegate_to: "{{ __backup_parts_member | default(inventory_hostname, true) }}"
  when: __backup_parts_member | length > 0
  block:
    - name: Compute the checksum of config.yaml on the member
      ansible.builtin.stat:
        path: "{{ 'dsm_config_path' | kmsops.fortanix_dsm._setting }}"
        checksum_algorithm: sha256
        get_mime: false
        get_attributes: false
      no_log: true
      register: __backup_parts_config

    - name: Look for an encrypted config.yaml from an earlier run
      ansible.builtin.stat:
        path: "{{ backup_parts_directory }}/config.cms"
        get_checksum: false
        get_mime: false
        get_attributes: false
      register: __backup_parts_bundle

    - name: Read the checksum of the encrypted config.yaml
      ansible.builtin.slurp:
        src: "{{ backup_parts_directory }}/config.made_of"
      failed_when: false
      no_log: true
      register: __backup_parts_made
