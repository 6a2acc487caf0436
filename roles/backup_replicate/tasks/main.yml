# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Replicate backups to a second store and repair damaged copies
  # The caller's keywords must not cancel a refusal.
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Check how the role is called
      kmsops.fortanix_dsm.role_check:
        role: backup_replicate
      no_log: false
      register: __dsm_call

    - name: Check the inventory, unless a playbook of the collection has done so
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.site_check
        rolespec_validate: false
      vars:
        site_check_role: backup_replicate
      when: "'backup_replicate' | kmsops.fortanix_dsm._is_called_directly"

    - name: Fail if the bandwidth limit is invalid
      kmsops.fortanix_dsm.replication_plan:
        store: "{{ backup_replicate_store }}"
      no_log: false
      register: __backup_replicate_planned

    - name: Replicate backups from the other store and repair damaged copies
      kmsops.fortanix_dsm.backup_replicate:
        store: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(backup_replicate_store) }}"
        state: "{{ 'dsm_replicate_state' | kmsops.fortanix_dsm._setting }}"
        cluster_id: "{{ __backup_replicate_planned.cluster_id | default(omit) }}"
        new_cluster: "{{ 'backup_replicate_new_cluster' | kmsops.fortanix_dsm._option }}"
        other:
          name: "{{ backup_replicate_other.name | default(omit) }}"
          host: "{{ backup_replicate_other.address | default(omit) }}"
          port: "{{ backup_replicate_other.port | default(omit) }}"
          user: "{{ backup_replicate_other.user | default(omit) }}"
          path: "{{ backup_replicate_other.path }}"
          key_file: "{{ 'dsm_store_key_file' | kmsops.fortanix_dsm._setting(backup_replicate_store) }}"
          known_hosts: "{{ backup_replicate_known_hosts }}"
        workers: "{{ backup_replicate_workers }}"
        rate_limit: "{{ __backup_replicate_planned.rate_limit | default(omit) }}"
        store_group: "{{ 'dsm_second_store_group' | kmsops.fortanix_dsm._setting }}"
        if_locked: queue
        accept: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_accepted_codes }}"
        run_id: "{{ 'dsm_run_id' | kmsops.fortanix_dsm._setting | string }}"
      delegate_to: "{{ backup_replicate_store }}"
      vars:
        ansible_python_interpreter: "{{ 'dsm_store_python' | kmsops.fortanix_dsm._setting(backup_replicate_store) }}"
      when: __backup_replicate_planned.is_predictable
      register: __backup_replicate_result

    - name: Show the replicated backups and each site's newest backup
      kmsops.fortanix_dsm.replication_result:
        store: "{{ backup_replicate_store }}"
        replication: "{{ __backup_replicate_result }}"
      no_log: false
      when: __backup_replicate_result is not skipped

    - name: Return the newest backup of each site
      ansible.builtin.set_fact:
        backup_replicate_sites: "{{ __backup_replicate_result.sites | default([]) }}"
  always:
    - name: Show the result and the next step in a user's playbook
      kmsops.fortanix_dsm.role_summary:
      no_log: false
      when: "'backup_replicate' | kmsops.fortanix_dsm._is_called_directly"
