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

    - name: Read the recipients' certificates on the controller
      ansible.builtin.set_fact:
        __backup_parts_given: "{{ lookup('ansible.builtin.file', __backup_parts_path, errors='ignore', rstrip=false) | default('', true) }}"
      loop: "{{ __backup_parts_recipients }}"
      loop_control:
        loop_var: __backup_parts_path
      no_log: true
      register: __backup_parts_read

    # The file may contain unencrypted secrets by mistake.
    - name: Read the certificates and the secrets bundle on the controller
      ansible.builtin.set_fact:
        __backup_parts_encrypted: {}
        __backup_parts_texts: >-
          {{ dict(__backup_parts_recipients
                  | zip(__backup_parts_read.results | map(attribute='ansible_facts.__backup_parts_given'))) }}
        __backup_parts_secrets_text: >-
          {{ lookup('ansible.builtin.file', __backup_parts_secrets_bundle, errors='ignore', rstrip=false) | default('', true)
             if __backup_parts_secrets_wanted | bool else '' }}
      no_log: true

    - name: Check config.yaml and its encrypted copy on a member
      ansible.builtin.include_tasks:
        file: look.yml
      when: __backup_parts_config_wanted | bool

    - name: Run the preflight checks
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.preflight
        rolespec_validate: false
      vars:
        preflight_checks: "{{ __backup_parts_checks }}"

    - name: Show the plan
      kmsops.fortanix_dsm.show:
        plan: "Store {{ __backup_parts_plan | join(' and ') }} on {{ backup_parts_store }}."
      no_log: false

    - name: Encrypt config.yaml on the member
      ansible.builtin.include_tasks:
        file: encrypt.yml
      when:
        - __backup_parts_config_wanted | bool
        - not (__backup_parts_current | bool)
        - not __dsm_call.is_preview

    - name: Fetch the encrypted config.yaml from the member
      ansible.builtin.slurp:
        src: "{{ backup_parts_directory }}/config.cms"
      delegate_to: "{{ __backup_parts_member | default(inventory_hostname, true) }}"
      when:
        - __backup_parts_config_wanted | bool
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
        __backup_parts_text: "{{ __backup_parts_secrets_text }}"
      when:
        - __backup_parts_secrets_wanted | bool
        - not __dsm_call.is_preview

    - name: Show the result
      kmsops.fortanix_dsm.show:
        result: "{{ backup_parts_store }} holds {{ __backup_parts_plan | join(' and ') }}."
      no_log: false
      when: not __dsm_call.is_preview
