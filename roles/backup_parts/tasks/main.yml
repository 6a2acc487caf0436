# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Store encrypted copies of config.yaml and the Kubernetes secrets with the backups
  # The caller's keywords must not cancel a refusal.
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Check how the role is called
      kmsops.fortanix_dsm.role_check:
        role: backup_parts
      no_log: false
      register: __dsm_call

    - name: Check the inventory, unless a playbook of the collection has done so
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.site_check
        rolespec_validate: false
      vars:
        site_check_role: backup_parts
      when: "'backup_parts' | kmsops.fortanix_dsm._is_called_directly"

    - name: Gather the cluster state from the members
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.peer_query
        rolespec_validate: false
      vars:
        peer_query_members: "{{ backup_parts_members }}"
        peer_query_one_is_enough: true
      when: "'dsm_escrow_recipients' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_item_list | length > 0"

    - name: Read the certificates and the secrets bundle, and check config.yaml on a member
      kmsops.fortanix_dsm.escrow_inspection:
        members: "{{ backup_parts_members }}"
        member: "{{ peer_query_member | default(omit) }}"
        fingerprint: "{{ peer_query_cluster.fingerprint | default(omit) }}"
        store: "{{ backup_parts_store }}"
        directory: "{{ backup_parts_directory }}"
      delegate_to: "{{ peer_query_member | default(inventory_hostname, true) }}"
      no_log: true
      register: __backup_parts_planned

    - name: Run the preflight checks
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.preflight
        rolespec_validate: false
      vars:
        preflight_reasons: "{{ __backup_parts_planned.reasons }}"

    - name: Show the plan
      kmsops.fortanix_dsm.show:
        plan: "Store {{ __backup_parts_planned.parts }} on {{ backup_parts_store }}."
      no_log: false

    - name: Encrypt config.yaml on the member
      ansible.builtin.include_tasks:
        file: encrypt.yml
      when:
        - __backup_parts_planned.needs_encryption
        - not __dsm_call.is_preview

    - name: Fetch the encrypted config.yaml from the member
      ansible.builtin.slurp:
        src: "{{ backup_parts_directory }}/config.cms"
      delegate_to: "{{ __backup_parts_planned.member | default(inventory_hostname, true) }}"
      when:
        - __backup_parts_planned.has_config
        - not __dsm_call.is_preview
      register: __backup_parts_encrypted

    - name: Store the encrypted config.yaml
      ansible.builtin.include_tasks:
        file: keep.yml
      vars:
        __backup_parts_part: config
        __backup_parts_text: "{{ __backup_parts_encrypted.content | b64decode }}"
      when: __backup_parts_encrypted.content is defined

    - name: Store the encrypted Kubernetes secrets
      ansible.builtin.include_tasks:
        file: keep.yml
      vars:
        __backup_parts_part: secrets
        __backup_parts_text: "{{ __backup_parts_planned.bundle }}"
      when:
        - __backup_parts_planned.bundle | length > 0
        - not __dsm_call.is_preview

    - name: Show the result
      kmsops.fortanix_dsm.show:
        result: "{{ backup_parts_store }} holds {{ __backup_parts_planned.parts }}."
      no_log: false
      when: not __dsm_call.is_preview
  always:
    - name: Show the result and the next step in a user's playbook
      kmsops.fortanix_dsm.role_summary:
      no_log: false
      when: "'backup_parts' | kmsops.fortanix_dsm._is_called_directly"
