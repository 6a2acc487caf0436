# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Set up a host as a backup store
  # The caller's keywords must not cancel a refusal.
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Check how the role is called
      kmsops.fortanix_dsm.role_check:
        role: backup_store
      no_log: false
      register: __dsm_call

    - name: Check the inventory, unless a playbook of the collection has done so
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.site_check
        rolespec_validate: false
      vars:
        site_check_role: backup_store
      when: "'backup_store' | kmsops.fortanix_dsm._is_called_directly"

    - name: Compute the plan and run the preflight checks
      ansible.builtin.import_tasks: check.yml

    - name: Show the delivery hosts whose SSH host key has changed
      kmsops.fortanix_dsm.show:
        warning: "{{ __dsm_changed_host_keys }}"
      no_log: false
      when: __dsm_changed_host_keys | length > 0

    - name: Show what will be done
      kmsops.fortanix_dsm.show:
        plan: >-
          {{ inventory_hostname }}: {{ backup_store_plan | map('extract', __backup_store_words) | join(', ')
                                       | default('the store is already set up, nothing to do', true) }}
      no_log: false

    - name: Carry out the plan
      ansible.builtin.include_tasks:
        file: "{{ __backup_store_step }}.yml"
      loop: "{{ backup_store_plan }}"
      loop_control:
        loop_var: __backup_store_step
      when: not __dsm_call.is_preview

    - name: Warn about the pruning timer's settings
      kmsops.fortanix_dsm.show:
        warning: "{{ __backup_store_checked.warnings }}"
      no_log: false
      when: __backup_store_checked.warnings | default([]) | length > 0

    # The timer jobs also need these credentials. A second store does not pull from buckets.
    - name: Install the bucket credentials on the store
      ansible.builtin.copy:
        content: "{{ __backup_store_bucket_credentials | to_json(sort_keys=true, vault_to_text=true) }}\n"
        dest: "{{ __backup_store_known_hosts | dirname }}/bucket-credentials.json"
        owner: root
        group: root
        mode: '0600'
      no_log: true
      diff: false
      when:
        - __backup_store_bucket_credentials | length > 0
        - not 'backup_store_second' | kmsops.fortanix_dsm._option
